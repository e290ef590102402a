#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --dead-letter: failed jobs go to a dead-letter queue that somebody else has made.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	setup_case
	shared=shared_$BATS_TEST_NUMBER
	declare_queue "$shared"
	printf '#!/bin/sh\nread -r body\necho "$body$AMQP_ATTEMPT" >>log\ncase $body in bad) exit 1 ;; *=*) exit "${body#*=}" ;; esac\n' >job
	chmod +x job
}

with_arguments() { queue declare "$queue" --dead-letter-exchange= --dead-letter-routing-key "$shared" "$@"; }
runs() { sort log | xargs; }

with_policy() {
	need_control ctl
	"$broker" ctl eval "ok = rabbit_policy:parse_set(<<\"${VHOST:-/}\">>, <<\"$queue\">>, <<\"^$queue\$\">>,
		<<\"{\\\"dead-letter-exchange\\\": \\\"\\\", \\\"dead-letter-routing-key\\\": \\\"$shared\\\"}\">>,
		<<\"0\">>, <<\"queues\">>, <<\"test\">>)." >/dev/null
}

# bats test_tags=core
@test "queue:NAME gets the failed jobs, only this run decides the status, and the advice returns only them" {
	worker -q "$queue" --dead-letter "queue:$shared" --attempts 1 --idle-timeout 1ms true
	send -q "$queue.other" other=65
	run -1 worker -q "$queue.other" --dead-letter "queue:$shared" --attempts 1 -c 1 ./job
	[[ $output == *"1 message went to '$shared'" ]]
	put bad good
	run -1 worker -q "$queue" --dead-letter "queue:$shared" --attempts 2 --delays 10ms --hold 0 --until-done -W 60 ./job
	[ "$(runs)" = 'bad1 bad2 good1 other=651' ]
	[[ $output =~ "gave up on 1 job, now in queue '$shared'; retry it with '"(.*)"'"$ ]]
	[[ $output == *"with 'move --to-origin --filter "* ]]
	eval "${BASH_REMATCH[1]}"
	run -0 worker -q "$queue" --dead-letter "queue:$shared" --attempts 1 --until-done -W 60 printenv AMQP_ATTEMPT
	[ "$output" = 1 ]
	[ "$(get_pika "$shared")" = other=65 ]
	run ! depth "$queue.dead"
}

@test "queue:QUEUE.dead ignores the dead letters of earlier runs" {
	declare_queue "$queue"
	fill "$queue.dead" 1
	run -0 worker -q "$queue" --dead-letter "queue:$queue.dead" --attempts 1 --until-done -W 60 true
}

@test "a missing queue:NAME gives 67 before the first job, and --setup creates it" {
	local options=(-q "$queue" --dead-letter "queue:$queue.typo" --attempts 1)
	put bad
	run -67 worker "${options[@]}" ./job
	[[ $output == "worker: cannot limit the attempts of jobs: cannot find queue '$queue.typo': "* ]]
	[[ $output == *'(correct the name, or create the queue with worker --setup and the same options; '* ]]
	[ "${#lines[@]} $(runs)" = '1 ' ]
	drop "$queue"
	worker "${options[@]}" --setup
	put rejected
	run -1 worker "${options[@]}" --exit-map 1=reject -c 1 false
	await_depth 60 1 "$queue.typo"
	run -0 worker --setup -q "$queue.second" --dead-letter "queue:$shared" --attempts 1
	[ -z "$output" ]
}

@test "--keep-trying waits for a missing queue, until the time limit" {
	local options=(-q "$queue" --dead-letter "queue:$queue.late" --attempts 1 --keep-trying)
	put bad
	spawn w worker "${options[@]}" ./job
	await_log "cannot find queue '$queue.late'.*; still trying$" w.err
	[ -z "$(runs)" ]
	declare_queue "$queue.late"
	await_depth 60 1 "$queue.late"
	grep -q '^worker: recovered: the queues for failed jobs can be used$' w.err
	stop_worker
	drop "$queue.late"
	need_steady_broker
	run -67 worker "${options[@]}" -W 2 ./job
	[[ $output == *'the queues for failed jobs did not become usable within the time limit' ]]
}

# bats test_tags=oldbroker
@test "a worker that may not look at queue:NAME uses it, and stops with 67 if it is missing" {
	declare_queue "$queue"
	add_guest "rmq-test-$queue" "^$queue" "^(amq.default|$queue.*)\$" "^$queue"
	put bad
	run -1 worker -u "$guest_url" -q "$queue" --dead-letter "queue:$shared" --attempts 2 --delays 10ms --hold 0 \
		--until-done -W 60 ./job
	[ "$(get_pika "$shared")" = bad ]
	put bad
	run -67 worker -u "$guest_url" -q "$queue" --dead-letter queue:typo --attempts 1 -W 60 ./job
	await_depth 60 1 "$queue"
}

# bats test_tags=core
@test "broker needs only read permission, and leaves the job to a policy's exchange with x-death" {
	queue declare "$queue" --queue-type quorum
	with_policy
	add_guest "rmq-test-$queue" '' '' "^$queue\$"
	put bad good hopeless=65
	run -1 worker -u "$guest_url" -q "$queue" --dead-letter=broker --attempts 3 --delays 10ms --until-done -W 60 ./job
	[ "$(runs)" = 'bad1 bad2 bad3 good1 hopeless=651' ]
	[[ $output == *"status 1; it goes to its queue's dead-letter exchange"* && $output != *warning* ]]
	await_depth 60 2 "$shared"
	[ "$(receive -q "$shared" --peek --until-empty -F '%{x-first-death-reason} ')" = 'rejected rejected ' ]
	move --to-origin "$shared"
	run -0 worker -u "$guest_url" -q "$queue" --dead-letter=broker --until-done -W 60 printenv AMQP_ATTEMPT
	[ "$output" = $'1\n1' ]
	run ! depth "$queue.dead"
}

@test "broker holds a long delay itself, and a killed worker loses no job, only its count" {
	with_arguments --queue-type quorum
	put bad
	spawn w worker -q "$queue" --dead-letter=broker --attempts 2 --delays 1m ./job
	await_log 'trying again in 60 s$' w.err
	run ! depth "$queue.retry.1m"
	kill -KILL "$w_pid"
	await_depth 60 1 "$queue"
	run -1 worker -q "$queue" --dead-letter=broker --attempts 2 --delays 10ms --until-done -W 60 ./job
	[ "$(xargs <log)" = 'bad1 bad1 bad2' ]
	await_depth 60 1 "$shared"
}

@test "broker remembers the attempts when the connection is lost" {
	need_control ctl
	with_arguments
	put bad
	spawn w worker -q "$queue" --dead-letter=broker --attempts 2 --delays 1m ./job
	await_log 'trying again' w.err
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_depth 60 1 "$shared"
	[ "$(runs)" = 'bad1 bad2' ]
}

@test "broker rejects each bad job of a batch, and keeps the order of --order-by" {
	with_arguments
	put bad good
	run -1 worker -q "$queue" --dead-letter=broker --attempts 2 --delays 10ms --order-by routing-key --until-done ./job
	[ "$(xargs <log)" = 'bad1 bad2 good1' ]
	put bad good
	run -1 worker -q "$queue" --dead-letter=broker --attempts 1 --batch 2,60 -c 2 sh -c '! grep -q bad'
	await_depth 60 2 "$shared"
	[ "$(depth "$queue")" = 0 ]
}

# bats test_tags=oldbroker
@test "broker is refused if the API proves that there is no exchange, and not just after a new policy" {
	RMQ_TEST_VHOST=${VHOST}_$BATS_TEST_NUMBER new_vhost
	local options=(--management-url "$("$broker" management-url)" --dead-letter=broker --attempts 1 -c 1 ./job)
	declare_queue "$shared"
	put bad
	run -78 worker -q "$queue" "${options[@]}"
	[[ ${lines[0]} == "worker: --dead-letter=broker would drop failed jobs: queue '$queue' "* ]]
	[[ ${lines[0]} == *'has no dead-letter exchange; give it one with a policy, or use --dead-letter=queue:NAME' ]]
	queue declare "$queue.astray" --dead-letter-exchange missing
	run -78 worker -q "$queue.astray" "${options[@]}"
	[[ ${lines[0]} == *"the dead-letter exchange 'missing' of queue '$queue.astray' does not exist" ]]
	queue declare "$queue.direct" --dead-letter-exchange= --dead-letter-routing-key missing
	run -78 worker -q "$queue.direct" "${options[@]}"
	[[ ${lines[0]} == *"the dead-letter queue 'missing' of queue '$queue.direct' does not exist" ]]
	[ -z "$(runs)" ]
	with_policy
	run -1 worker -q "$queue" "${options[@]}"
	await_depth 60 1 "$shared"
}

@test "broker warns if it has created the queue, and no API can tell" {
	run -0 worker -q "$queue" --dead-letter=broker --management-url none --idle-timeout 0.1 true
	[[ $output == *'it drops failed jobs unless a policy gives it one' ]]
}

@test "options that would defeat --dead-letter are refused" {
	local option
	for option in -c1 --max-jobs=1; do
		run -64 worker -q "$queue" --dead-letter=broker $option true
		[[ $output == "worker: --dead-letter=broker forgets a job's attempts when --count or --max-jobs ends the worker; give --attempts 1, or use --dead-letter=queue:NAME"* ]]
	done
	for option in --setup --hold=1 --retry-type=native; do
		run -64 worker -q "$queue" --dead-letter=broker $option
		[[ $output == 'worker: --dead-letter=broker uses no other queue, so it excludes --setup, --hold and --retry-type'* ]]
	done
	run -64 worker -e amq.fanout --dead-letter=broker true
	for option in '' queue: "$shared" "queue:$queue"; do run -64 worker -q "$queue" --dead-letter="$option" true; done
	[[ $output == "worker: --dead-letter names the work queue '$queue', whose failed jobs would then run for ever"* ]]
}

@test "move --to-origin returns a worker's dead letter from where it was parked, with its key" {
	declare_queue "$queue"
	queue bind "$queue" amq.topic "$queue.key"
	send -e amq.topic -r "$queue.key" bad
	run -1 worker -q "$queue" --attempts 1 -c 1 ./job
	move "$queue.dead" "$shared"
	move --to-origin "$shared"
	run -0 worker -q "$queue" --attempts 1 -c 1 printenv AMQP_ATTEMPT AMQP_ROUTING_KEY
	[ "$(xargs <<<"$output")" = "1 $queue.key" ]
}

@test "move --to-origin returns a worker's dead letter to the queue that has rejected it since" {
	put bad
	run -1 worker -q "$queue" --attempts 1 -c 1 ./job
	queue declare "$queue.second" --dead-letter-exchange= --dead-letter-routing-key "$shared"
	move "$queue.dead" "$queue.second"
	run -1 worker -q "$queue.second" --dead-letter=broker --attempts 1 -c 1 ./job
	await_depth 60 1 "$shared"
	move --to-origin "$shared"
	[ "$(depth "$queue") $(depth "$queue.second")" = '0 1' ]
}
