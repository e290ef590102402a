# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The main path of each program.
# bats file_tags=core

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

@test "receive prints what send published" {
	seq 3 | send -l -q smoke.lines
	run -0 receive -q smoke.lines --until-empty
	[ "$output" = "$(seq 3)" ]
	[ "$(depth smoke.lines)" = 0 ]
}

@test "worker runs what work-publish published, and fleet drains it" {
	work-publish -q smoke.jobs resize
	spawn worker worker -q smoke.jobs --fleet smoke -- awk 1
	await_log '^resize$' worker.out
	await 10 fleet -c 1 smoke list
	fleet -c 1 -W 60 smoke drain
	expect_status 0 worker
	[ "$(depth smoke.jobs)" = 0 ]
}

@test "receive-logs prints the lines of emit-log that match its binding" {
	spawn logs receive_logs_topic --chat=always -c 1 'kern.*'
	await_log Waiting logs.out
	emit_log_topic cron.info ignored
	emit_log_topic kern.critical disk full
	expect_status 0 logs
	grep -F 'kern.critical:disk full' logs.out
}

@test "queue and exchange declare a route, expect sees the message, and move moves it" {
	exchange declare smoke.orders topic
	queue declare smoke.new
	queue declare smoke.archive
	queue bind smoke.new smoke.orders 'order.*'
	expect -e smoke.orders -r order.new -- send -e smoke.orders -r order.new 17
	move smoke.new smoke.archive
	run -0 receive -q smoke.archive --until-empty
	[ "$output" = 17 ]
}

@test "rpc-call prints the reply of rpc-serve" {
	spawn server rpc-serve -q smoke.rpc -- tr a-z A-Z
	queue wait --consumers 1 smoke.rpc
	run -0 rpc-call -q smoke.rpc hello
	[ "$output" = HELLO ]
}

@test "spool sends what was saved while the broker was unreachable" {
	queue declare smoke.spooled
	"$tests/conservation/interrupt.py" offline 0 send -q smoke.spooled -W 0.2 --spool saved late
	spool flush saved
	run -0 receive -q smoke.spooled --until-empty
	[ "$output" = late ]
}
