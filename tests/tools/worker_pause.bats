#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A pause keeps an auto-delete queue, and postponed jobs cause no pause.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

# The paused worker w keeps the queue alive, lets others have its messages, and works again afterwards.
check_paused() {
	await_log paused w.err
	seq 5 | send -l -q "$queue" --declare=passive
	receive -q "$queue" --declare=passive -c 5 -W 60 | sort | diff - <(seq 5)
	seq 5 | send -l -q "$queue" --declare=passive
	[ ! -s w.out ]
	kill -USR1 "$w_pid"
	expect_status 0 w
	sort w.out | diff - <(seq 5)
}

@test "SIGUSR1 does not delete an auto-delete queue" {
	queue declare --auto-delete "$queue"
	spawn w worker -q "$queue" -c 5 awk 1
	await_consumers 30 1 "$queue"
	kill -USR1 "$w_pid"
	check_paused
}

@test "fleet pause does not delete an auto-delete queue" {
	queue declare --auto-delete "$queue"
	spawn w worker -q "$queue" --fleet "$queue" -c 5 awk 1
	await_consumers 30 1 "$queue"
	await 30 fleet "$queue" pause
	check_paused
}

@test "a pause does not delete an auto-delete queue that the user may not declare" {
	restrict '' '' '.*'
	queue declare --auto-delete "$queue"
	AMQP_URL=$url spawn w worker -q "$queue" -c 5 awk 1
	await_consumers 30 1 "$queue"
	kill -USR1 "$w_pid"
	check_paused
	delete_guest "rmq-test-$queue"
}

@test "jobs that exit with 75 do not pause the worker, with or without retry queues" {
	worker --setup -q "$queue" --attempts 2
	for name in "$queue" "$queue.plain"; do
		seq 21 | send -l -q "$name"
		spawn w worker -q "$name" --attempts 2 awk '$1 < 21 { exit 75 } 1'
		await_log 21 w.out
		stop_worker
		run ! grep 'in a row' w.err
	done
}
