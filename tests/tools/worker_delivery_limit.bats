#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A worker loses no requeued job to a quorum queue's delivery limit.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

# An earlier worker leaves its retry queues beside a queue with a delivery limit.
declare_limited() { # [DECLARE-OPTION...]
	queue declare "$queue" --queue-type quorum --delivery-limit 5 "$@"
	worker -q "$queue" --attempts 6 --until-empty true
	put job
}

outlives_limit() { # STATUS [OPTION...]
	spawn w worker -q "$queue" --exit-map strict "${@:2}" sh -c "echo >>log; exit $1"
	await 30 has_run 8
	stop_worker
	await_depth 10 1 "$queue"
	[ "$(depth "$queue.dead")" = 0 ]
}

warned_of_route() {
	local counts=
	can_delay || counts=', which counts each requeue'
	[ "$(grep -cx "worker: warning: queue '$queue' is not known to dead-letter to '$queue.dead', so the worker keeps \
requeued jobs from its delivery limit$counts, and they can return for ever; let --exit-map retry them, or give \
--delivery-limit=-1 to let the broker dead-letter or drop them" w.err)" = 1 ]
}

# bats test_tags=oldbroker
@test "reject-requeue loses no job to a delivery limit without a dead-letter exchange, and warns once" {
	declare_limited
	outlives_limit 4
	warned_of_route
}

# bats test_tags=oldbroker
@test "nack-requeue, which brokers before 4.3 count, loses no job to a delivery limit" {
	declare_limited
	outlives_limit 6
	if can_delay; then [ ! -s w.err ]; else warned_of_route; fi
}

@test "a job that comes back while it runs is not requeued beyond a delivery limit of 1" {
	queue declare "$queue" --queue-type quorum --delivery-limit 1
	work-publish -q "$queue" --message-id m1 job
	spawn_proxy
	spawn w worker --url "$through$past$vhost" -q "$queue" -P 2 --attempts 3 --exit-map 4=reject-requeue \
		sh -c '[ "$(cat)" = job ] || exec touch go
			echo >>log; until [ -e go ]; do sleep 0.02; done; [ "$(wc -l <log)" -gt 1 ] || exit 4'
	await 10 has_run 1
	kill "$proxy_pid"
	await_log 'reconnected after' w.err
	put after
	await 10 has_run 2
}

@test "a worker that is restarted after each job loses none to a delivery limit" {
	declare_limited
	for _ in {1..8}; do worker -q "$queue" --exit-map strict --max-jobs 1 -W 60 sh -c 'echo >>log; exit 4'; done
	has_run 8
	await_depth 10 1 "$queue"
}

# bats test_tags=oldbroker
@test "a stop that has to requeue a failed job warns of the limit, despite the retry queues" {
	! can_delay || skip "this broker does not count the worker's requeues"
	need_control ctl
	declare_limited
	for _ in 1 2; do run -0 worker -q "$queue" --order-by routing-key --max-jobs 1 false; done
	[[ $output == *"counts each requeue and is not known to dead-letter to '$queue.dead', so its delivery limit can drop a \
failed job; state the limit with --delivery-limit"* ]]
	add_guest "rmq-test-$queue" '' '' '.*'
	run -1 worker -u "$guest_url" -q "$queue" --exit-map strict -c 1 sh -c 'exit 4'
	[[ $output == *'counts each requeue, and drops messages'* ]]
}

# bats test_tags=oldbroker
@test "only a route to QUEUE.dead counts as known" {
	declare_limited --dead-letter-exchange amq.direct
	outlives_limit 4
	warned_of_route
}

@test "--delivery-limit=-1 lets a bad message reach the queue's own dead-letter exchange" {
	queue declare "$queue.own"
	declare_limited --dead-letter-exchange '' --arg "x-dead-letter-routing-key=$queue.own"
	spawn w worker -q "$queue" --exit-map strict --delivery-limit=-1 sh -c 'exit 4'
	await_depth 30 1 "$queue.own"
}

# bats test_tags=oldbroker
@test "the action stop warns of an unknown dead-letter route, and --delivery-limit=-1 is its remedy" {
	! can_delay || skip "this broker does not count the worker's requeues"
	queue declare "$queue.own"
	declare_limited --dead-letter-exchange '' --arg "x-dead-letter-routing-key=$queue.own"
	for _ in 1 2; do run -70 worker -q "$queue" --exit-map strict false; done
	echo "$output" >w.err
	warned_of_route
	for _ in {0..5}; do run -70 worker -q "$queue" --exit-map strict --delivery-limit=-1 false; done
	await_depth 30 1 "$queue.own"
}

# bats test_tags=oldbroker
@test "a user without the configure permission loses no job to the limit" {
	need_control ctl
	declare_limited
	add_guest "rmq-test-$queue" '' '.*' '.*'
	outlives_limit 4 -u "$guest_url"
	warned_of_route
}

@test "a user without the write permission loses no job to the limit" {
	need_control ctl
	declare_limited
	add_guest "rmq-test-$queue" '.*' '' '.*'
	outlives_limit 4 -u "$guest_url"
}

@test "with a stated --delivery-limit, the worker stays below it and does not warn of the dead-letter route" {
	declare_limited
	outlives_limit 4 --delivery-limit 5
	run ! grep 'is not known' w.err
}

@test "reject-requeue on a queue from --setup is dead-lettered, with --attempts too" {
	for option in --arg=x-delivery-limit=5 --queue-type=quorum; do
		queue+=x
		worker --setup -q "$queue" --attempts 3 $option
		put job
		spawn w worker -q "$queue" --attempts 3 --exit-map strict sh -c 'exit 4'
		await_depth 30 1 "$queue.dead"
		stop_worker
		[ "$(depth "$queue")" = 0 ]
		run ! grep warning w.err
	done
}

# A queue without retry queues, whose own dead letters go to $queue.own.
declare_plain() {
	can_delay || skip "this broker counts every requeue"
	queue declare "$queue.own"
	queue declare "$queue" --queue-type quorum --dead-letter-exchange '' --dead-letter-routing-key "$queue.own"
	put job
}

# Runs a job that asks for reject-requeue in each run before the Nth, and keeps the worker's messages in w.err.
succeeds_at() { # N [OPTION...]
	: >log
	worker -q "$queue" --exit-map 1=reject-requeue --until-done -W 60 "${@:2}" \
		sh -c 'echo >>log; [ "$(wc -l <log)" -ge "$0" ]' "$1" 2>w.err
	has_run "$1"
}

warned_past_limit() { # START-OF-REMEDY
	[[ $(<w.err) == "worker: warning: message '"+([!\'])"' can return to queue '$queue' for ever, because its delivery \
limit does not count these requeues; ${1}let --exit-map retry it, or give --delivery-limit=-1 to let the broker \
dead-letter or drop it" ]]
}

@test "reject-requeue warns once past a limit that does not count it, and the job can still succeed" {
	declare_plain
	succeeds_at 22
	[ ! -s w.err ]
	for option in --prefetch=1 --delivery-limit=-1; do
		put job
		succeeds_at 30 $option
		warned_past_limit 'give --attempts, and either '
	done
}

@test "both remedies end a job that reject-requeue repeats past the limit" {
	declare_plain
	run -1 worker -q "$queue" --exit-map 1=reject-requeue -c 25 -W 60 false
	[[ $output == *'for ever'* ]]
	spawn w worker -q "$queue" --exit-map 1=reject-requeue --attempts 2 --delivery-limit=-1 false
	await_depth 30 1 "$queue.own"
	stop_worker
	run -1 grep warning w.err
	put job
	run -1 worker -q "$queue" --exit-map 1=retry --attempts 2 --until-done -W 60 false
	[ "$(depth "$queue.dead")" = 1 ]
}

@test "reject-requeue warns past the limit also where retry queues exist, if the worker stays below that limit" {
	can_delay || skip "this broker counts every requeue"
	worker --setup -q "$queue"
	put job
	succeeds_at 30
	warned_past_limit 'give --attempts, and either '
	put job
	succeeds_at 30 --attempts 6 --delivery-limit 20
	warned_past_limit ''
}

@test "reject-requeue with --attempts is refused if it may not declare the missing retry queues" {
	declare_plain
	run -67 worker -q "$queue" --exit-map 1=reject-requeue --attempts 2 --declare=passive -W 60 false
	[[ $output == *"cannot limit the attempts of jobs: cannot find queue '$queue.dead'"* ]]
	await_depth 30 1 "$queue"
}

@test "no warning past the limit for nack-requeue, or for reject-requeue on a classic queue" {
	declare_plain
	succeeds_at 30 --exit-map 1=nack-requeue
	[ ! -s w.err ]
	queue+=.classic
	fill "$queue" 1 --queue-type classic
	succeeds_at 30
	[ ! -s w.err ]
}
