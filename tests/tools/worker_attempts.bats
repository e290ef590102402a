#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A worker with --attempts or --delays declares the queues for failed jobs.
# shellcheck disable=SC2016,SC2154 # code for other shells; assigned by run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=attempts_$BATS_TEST_NUMBER
	unlimited='worker: warning: failed messages return to their queue without limit'
	refused='worker: cannot limit the attempts of jobs' other='--dead-letter=broker needs no other queue)'
}

teardown() {
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$queue"
}

@test "--attempts declares the dead-letter queue, says so once, and limits the attempts" {
	put good bad
	run -1 worker -q "$queue" --attempts 2 --until-done -W 60 sh -c 'tee -a tried | grep -q good'
	[ "${lines[0]}" = "worker: declared the queue '$queue.dead' for failed jobs" ]
	[ "$(<tried)" = goodbadbad ]
	[ "$(get_pika "$queue.dead")" = bad ]
	run -0 worker -q "$queue" --attempts 2 --until-empty true
	[ -z "$output" ]
}

@test "--delays declares the queues as --setup does, and leaves the work queue plain" {
	run -0 worker -q "$queue" --delays 100ms,1h --hold 0 --idle-timeout 0.1 true
	[[ $output == *"worker: declared the queues '$queue.dead' and '$queue.retry.*' for failed jobs" ]]
	[[ $output != *warning* ]]
	declare_queue "$queue"
	run -0 worker --setup -q "$queue" --delays 100ms,1h --hold 0
	drop "$queue"
	run -0 worker -q "$queue" --delays 100ms,1h --hold 0 --idle-timeout 0.1 true
	[[ $output == *'without a dead-letter exchange'* && $output != *delete* ]]
}

@test "missing retry queues get the type of the dead-letter queue" {
	worker --setup -q "$queue" --attempts 1 --retry-type classic
	put job
	run -0 worker -q "$queue" --delays 100ms --hold 0 --until-done -W 60 sh -c '! mkdir once 2>/dev/null'
	[ "${lines[0]}" = "worker: declared the missing queues '$queue.delay.*' for failed jobs" ]
	[[ ${lines[1]} == *"it goes to '$queue.delay.100ms'" ]]
}

@test "a dead-letter queue with arguments of its own is used as it is" {
	declare_queue "$queue.dead" '{"x-message-ttl": 86400000}'
	put bad
	run -1 worker -q "$queue" --attempts 2 --delays 100ms --hold 0 --until-done -W 60 false
	[[ ${lines[0]} == "worker: declared the missing queues '$queue."* ]]
	[ "$(get_pika "$queue.dead")" = bad ]
}

# bats test_tags=slow
@test "several workers declare them at once" {
	seq 6 | work-publish -q "$queue" -l
	for name in a b c d e f; do spawn $name worker -q "$queue" --attempts 2 --delays 200ms --hold 0 false; done
	await_depth 60 6 "$queue.dead"
	run ! grep -e warning -e cannot ./*.err
}

@test "--attempts also counts across runs with --count" {
	put bad
	for _ in 1 2 3; do run -1 worker -q "$queue" --attempts 3 -c 1 false; done
	[ "$(get_pika "$queue.dead")" = bad ]
	[ "$(depth "$queue")" = 0 ]
}

# bats test_tags=slow,oldbroker
@test "queues that a worker has declared do not silence the warning about a delivery limit" {
	! can_delay || skip "this broker does not count the worker's requeues"
	queue declare "$queue" --queue-type quorum
	put job
	worker -q "$queue" --attempts 2 --exit-map 4=nack-requeue --max-jobs 1 sh -c 'exit 4'
	run -0 worker -q "$queue" --attempts 2 --exit-map 4=nack-requeue --max-jobs 1 sh -c 'exit 4'
	[[ $output == *'counts each requeue'* ]]
}

@test "a worker that may not declare is refused before its first job, and runs after --setup" {
	put job
	for how in passive none; do
		run -67 worker -q "$queue" --attempts 2 --declare=$how --until-empty touch ran
		[[ $output == "$refused: cannot find queue '$queue.dead': "*" (worker --setup with the same options declares retry queues; $other" ]]
	done
	run -67 worker -q "$queue.exclusive" -x --attempts 2 -W 60 true
	[[ $output == *"$refused: "*" (--attempts needs a shorter name, and a queue that is not exclusive; $other" ]]
	run ! depth "$queue.dead"
	run ! depth "$queue.exclusive.dead"
	[ ! -e ran ]
	worker -q "$queue" --attempts 2 --declare=passive --setup
	run -0 worker -q "$queue" --attempts 2 --declare=passive --until-empty cat
	[ "$output" = job ]
}

@test "a worker whose --exit-map retries nothing needs no queue for --attempts" {
	put job
	run -0 worker -q "$queue" --attempts 2 --declare=passive --exit-map=strict -c 1 cat
	[ "$output" = job ]
}

# bats test_tags=slow
@test "a worker that lacks a permission for its retry queues is refused at its start" {
	need_control ctl
	declare_queue "$queue"
	add_guest "rmq-test-$queue" '' '.*' '.*'
	AMQP_URL=$guest_url run -77 worker -q "$queue" --attempts 2 --until-empty true
	[[ $output == "$refused: "*"access to queue '$queue.dead'"*"(allow this user to write to amq.default, and let a user who may declare queues run worker --setup with the same options; $other" ]]
	permit "rmq-test-$queue" "^$queue" "^$queue" "^$queue"
	AMQP_URL=$guest_url run -77 worker -q "$queue" --attempts 2 --until-empty true
	[ "$output" = "$refused: this user may not publish their copies (grant the write permission on amq.default; $other" ]
	run ! depth "$queue.dead"
}

# Since RabbitMQ 4.2.6 this user may not look for the queues, so only a returned copy shows that they are missing.
# bats test_tags=slow,oldbroker
@test "a user who may use only the work queue is stopped, or with --keep-trying waits for --setup" {
	local options=(-q "$queue" --attempts 2 --delays 1h)
	need_control ctl
	put job
	add_guest "rmq-test-$queue" "^$queue\$" '^amq\.default$' "^$queue\$"
	run worker -u "$guest_url" "${options[@]}" -W 60 false
	! can_delay || [ "$status" = 67 ]
	[[ $status == 77 || ($status == 67 && $output == *'requeuing the job and stopping') ]]
	[[ $output == *"$refused: "*"let a user who may declare queues run worker --setup with the same options; --dead-letter=broker needs no other queue)"* ]]
	await_depth 10 1 "$queue"
	spawn w worker -u "$guest_url" "${options[@]}" --keep-trying false
	await_log "^$refused: .*; still trying$" w.err
	worker --setup "${options[@]}"
	await_depth 60 1 "$queue.retry.1h"
}

# bats test_tags=slow
@test "without these options, a user who may not look goes on, and learns what limits the attempts" {
	need_control ctl
	can_delay || skip "this broker may let everybody look"
	put job
	add_guest "rmq-test-$queue" "^$queue\$" '^amq\.default$' "^$queue\$"
	spawn w worker -u "$guest_url" -q "$queue" sh -c 'exit 65'
	await_log "(grant the configure and read permissions on '$queue.dead' and the retry queues, and give --attempts)$" w.err
	end_spawned
	permit "rmq-test-$queue" "^$queue" '^amq\.default$' "^$queue"
	run -1 worker -u "$guest_url" -q "$queue" --attempts 1 -c 1 false
	await_depth 10 1 "$queue.dead"
}

@test "a worker without these options declares nothing, and names --attempts" {
	put job
	run -0 worker -q "$queue" --until-empty sh -c '! mkdir once 2>/dev/null'
	[[ ${lines[1]} == "$unlimited: "*" (give --attempts to move them to a dead-letter queue)" ]]
	run ! depth "$queue.dead"
}

@test "a queue's own QUEUE.dead gets no warning from a worker that does not retry" {
	declare_queue "$queue"
	declare_queue "$queue.dead"
	for option in --exit-map=strict --reply; do
		run -0 worker -q "$queue" $option --until-empty true
		[ -z "$output" ]
	done
	run -0 worker -q "$queue" --until-empty true
	[[ $output == "$unlimited: "* ]]
}
