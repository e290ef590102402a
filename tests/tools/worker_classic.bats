#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --retry-type=classic, and the queues and messages that the first release left behind with it.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=classic_$BATS_TEST_NUMBER
}

delays=(--delays 300ms --hold 0 --attempts 3)

set_up_as_first_release() {
	declare_queue "$q.dead" '{"x-queue-type": "classic"}'
	declare_queue "$q.delay.300ms" '{"x-queue-type": "classic"}'
}

strand() { # N
	seq "$1" | send -l -q "$q.delay.300ms" -H x-attempt:int=1 -H x-last-failed-at:time=2026-01-01T00:00:00Z
}

@test "waiting messages of the first release are served, with and without the option" {
	set_up_as_first_release
	for option in --retry-type=classic --hold=0; do
		strand 35
		run -0 worker --setup -q "$q" $option "${delays[@]}"
		[ "$output" = "" ]
		# An adaptive prefetch requeues waiting jobs behind a slow one, which can reorder them.
		worker -q "$q" $option "${delays[@]}" -p 5 --until-empty sh -c 'echo "$(cat) $AMQP_ATTEMPT"' >got
		diff got <(seq -f '%g 2' 35)
		[ "$(depth "$q.delay.300ms")" = 0 ]
	done
	run -78 worker --setup -q "$q" --retry-type=quorum "${delays[@]}"
}

idle_worker_runs_job() {
	worker -u "$through$vhost" -q "$q" "${delays[@]}" --idle-timeout 0.3 cat >got
	[ "$(<got)" = 1 ]
}

@test "an --idle-timeout that is shorter than connecting does not strand a due retry" {
	set_up_as_first_release
	strand 1
	spawn_proxy --delay 0.1
	await 60 idle_worker_runs_job
	[ "$(depth "$q.delay.300ms")" = 0 ]
}

# bats test_tags=harm
@test "--idle-timeout expires although an alarm blocks a due retry" {
	need_control ctl
	set_up_as_first_release
	strand 1
	"$broker" ctl set_vm_memory_high_watermark 0
	run timeout 60 worker -q "$q" "${delays[@]}" --idle-timeout 0.3 true
	"$broker" ctl set_vm_memory_high_watermark 0.6
	[ "$status" = 0 ]
	await_depth 60 1 "$q.delay.300ms"
}

@test "a job passes through the delay queue to the dead-letter queue, and can be moved back" {
	worker --setup -q "$q" --retry-type classic "${delays[@]}"
	send -q "$q" job
	spawn w worker -q "$q" --retry-type classic "${delays[@]}" sh -c 'printf %s "$AMQP_ATTEMPT"; false'
	await_depth 30 1 "$q.dead"
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(cat w.out)" = 123 ]
	[ "$(grep -c "it goes to '$q.delay.300ms'" w.err)" = 2 ]
	move --to-origin "$q.dead"
	[ "$(get_pika "$q")" = job ]
}

@test "a message that is not due stays in its delay queue, which 1h30m and 90min both name" {
	worker --setup -q "$q" --retry-type classic --delays 1h30m
	send -q "$q" job
	run -1 worker -q "$q" --delays 90min -c 1 sh -c 'exit 75'
	run -0 --separate-stderr worker -q "$q" --delays 90min --until-empty cat
	[ "$output$stderr" = "" ]
	run -0 on_terminal "worker -q $q --delays 90min --until-empty cat"
	[[ $output == *"worker: '$q"*' to retry; --until-empty does not wait for retry queues, but --until-done does'* ]]
	await_depth 30 1 "$q.delay.90m"
}

@test "a deleted delay queue is reported, and served when it exists again" {
	set_up_as_first_release
	spawn w worker -q "$q" "${delays[@]}" -c 1 cat
	await_consumers 30 1 "$q.delay.300ms"
	drop "$q.delay.300ms"
	await_log "cannot return delayed messages to '$q': .*; trying again" w.err
	strand 1
	expect_status 0 w
	[ "$(cat w.out)" = 1 ]
}

@test "a message stays in its delay queue while the work queue is full" {
	set_up_as_first_release
	queue declare --max-length 0 --overflow reject-publish "$q"
	strand 1
	spawn w worker -q "$q" "${delays[@]}" cat
	await_log "the queue rejects them, and may be full" w.err
	kill -TERM "$w_pid"
	expect_status 0 w
	await_depth 30 1 "$q.delay.300ms"
}
