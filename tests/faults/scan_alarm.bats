#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A large scan warns, and releases its messages at a memory alarm.
# shellcheck disable=SC2016,SC2154 # code for eval; variables of run and spawn
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

WARNING="warning: holding the messages of this scan can take [0-9]* MB of the broker's memory or more; a memory alarm will end it"
STOPPED='stopped early to release the held messages: the broker is low on memory and blocks all publishers'

watermark() { "$broker" ctl eval "vm_memory_monitor:set_vm_memory_high_watermark($1)." >/dev/null; }

# The estimate comes from the first messages, so only those are large.
setup() {
	need_control ctl
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_alarm_$BATS_TEST_NUMBER
	t=$q.target
	queue declare --queue-type classic "$q"
	queue declare "$t"
	{ seq -f %0100000.0f 100 && seq 101 6000; } | send -l --transient -q "$q"
}

teardown() {
	end_spawned
	[ -z "${q:-}" ] || { watermark 0.4 && drop "$q"; }
}

releases_at_alarm() { # OPTION...
	spawn peek receive -q "$q" --peek --until-empty --rate 40 -F '%S\n' "$@"
	await_log "$WARNING" peek.err
	watermark 0.0001
	expect_status 1 peek 60
	grep -Fx "receive: $STOPPED" peek.err
	grep -F "left out $((6000 - $(wc -l <peek.out))) messages" peek.err
	await_depth 60 6000 "$q"
}

@test "without an alarm a large scan only warns" {
	receive -q "$q" --peek --until-empty -F '%S\n' >seen 2>err
	[ "$(wc -l <seen)" -eq 6000 ]
	grep -x "receive: $WARNING" err | cmp - err
}

@test "an alarm ends a large peek with 1, but not a small one" {
	releases_at_alarm
	run -0 receive -q "$q" --peek -c 200 -F '%S\n'
	[ "${#lines[@]}" -eq 200 ]
}

@test "a reader that has stopped reading does not delay the release" {
	mkfifo fifo
	spawn reader sh -c 'exec <fifo; head -n 70 >/dev/null; until [ -e go ]; do sleep 0.1; done; tail -c 1 >last'
	spawn peek sh -c 'exec receive -q "$0" --peek --until-empty >fifo' "$q"
	await_log "$WARNING" peek.err
	watermark 0.0001
	await_depth 60 6000 "$q"
	touch go
	expect_status 1 peek 60
	expect_status 0 reader 60
	echo | cmp - last
}

@test "an alarm ends the large peek of a user who may not publish" {
	add_guest rmq-test-alarm_reader '' '' '.*'
	releases_at_alarm -u "$guest_url"
	delete_guest rmq-test-alarm_reader
}

@test "a scan that may not open a second connection says so" {
	add_guest rmq-test-alarm_single
	"$broker" ctl set_user_limits rmq-test-alarm_single '{"max-connections": 1}'
	spawn peek receive -u "$guest_url" -q "$q" --peek --until-empty --rate 40 -F '%S\n'
	await_log 'warning: cannot watch for a memory alarm: ' peek.err
	delete_guest rmq-test-alarm_single
}

@test "a move releases what it holds while its copy is blocked" {
	spawn_proxy
	spawn move move --filter 'body~590[01]' --target-url "$through$vhost" "$q" "$t" \
		--judge "sh -c 'grep -q 5900 && kill -STOP $proxy_pid && exit; touch waiting; exec sleep 600'"
	await 60 test -e waiting
	watermark 0.0001
	await_log "$STOPPED" move.err
	await 60 eval '[ "$(depth "$q")" -gt 2500 ]'
	watermark 0.4
	kill -CONT "$proxy_pid"
	expect_status 1 move 60
	await_depth 60 5999 "$q"
	[ "$(receive -q "$t" --until-empty)" = 5900 ]
}
