#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# How worker --retry-type=native counts attempts.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

# The broker must return the job within a second, or the worker takes it for delayed.
# bats test_tags=timing
@test "--retry-type=native on a queue that does not delay: the worker delays and counts" {
	can_delay || skip "this broker has no delayed retry"
	queue declare "$queue.classic"
	queue declare --queue-type quorum --delivery-limit 2 "$queue.quorum"
	for name in "$queue.classic" "$queue.quorum"; do
		queue declare "$name.dead"
		send -q "$name" job
		run -1 --separate-stderr worker -q "$name" --retry-type=native --attempts 4 --delays 2s,10ms,10ms,2s \
			--until-empty -W 30 sh -c 'printf %s "$AMQP_ATTEMPT"; false'
		[ "$output" = 1234 ]
		[[ $stderr == *"queue '$name' does not delay failed messages, so they wait in the worker (--retry-type=native needs a quorum queue with delayed retry)"* ]]
		[ "$(get_pika "$name.dead")" = job ]
	done
}

kill_workers() { # N ATTEMPTS
	can_delay || skip "this broker does not delay what is rejected"
	options=(-q "$queue" --retry-type native --delays '2s,1m' --attempts "$2" -W 60)
	worker --setup "${options[@]}"
	put job
	for _ in $(seq "$1"); do run -137 worker "${options[@]}" sh -c 'kill -KILL $PPID'; done
}

@test "a job that has killed a worker in each native attempt is dead, and --until-done waits for that" {
	kill_workers 2 2
	run -1 worker "${options[@]}" --until-done tee log
	[[ $output == *": not run, because the queue has counted all of its attempts; it goes to '$queue.dead'"* ]]
	[ ! -s log ]
	[ "$(get_pika "$queue.dead")" = job ]
}

@test "with native retries and --attempts 1, a job runs again after one killed worker" {
	kill_workers 1 1
	run -0 worker "${options[@]}" --until-done tee log
	[ "$(<log)" = job ]
	[ "$(depth "$queue.dead")" = 0 ]
}

@test "where messages wait in the worker, kills may be due to another job, so the job still runs" {
	for option in --prefetch=10 --rate=10 --health-check=true; do
		kill_workers 2 2
		run -0 worker "${options[@]}" $option --until-done tee "log$option"
		[ "$(<"log$option")" = job ]
	done
}

@test "the messages that killed workers had prefetched behind their job still run" {
	kill_workers 0 2
	put a b c
	for _ in 1 2; do
		spawn w worker "${options[@]}" --prefetch 4 sh -c 'touch began; exec sleep 600'
		await 60 rm began
		await_depth 60 0 "$queue"
		end_spawned
	done
	run -1 worker "${options[@]}" --until-done tee -a log
	[ "$(<log) $(get_pika "$queue.dead")" = 'abc job' ]
}
