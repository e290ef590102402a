#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# No job waits behind a long one while another worker is idle.
# shellcheck disable=SC2030,SC2031 # each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load ../broker_log
load worker

setup_file() { new_vhost; }

setup() {
	setup_case
	write_suffix_job
}

teardown() { teardown_case; }

# The worker `busy' raises its prefetch for quick jobs, and then gets a long job for each slot.
occupy_worker() { # SLOTS OPTION...
	spawn busy worker -q "$queue" -P "$@" ./job
	put quick{1..200}
	await 60 have_started 200 quick
	for slot in $(seq "$1"); do
		put long
		await 60 have_started "$slot" long
	done
	sleep 1 # The next jobs should arrive after the worker has found these long, but the result is the same before.
}

# The late jobs run before the gate opens, and no job runs twice.
idle_worker_takes_over() { # N
	await 60 have_started "$1" late
	rm gate
	stop_worker idle
	stop_worker busy
	[ -z "$(grep -v long started | sort | uniq -d)" ]
}

dispatches_fairly() { # TYPE SLOTS OPTION...
	queue declare --queue-type "$1" "$queue"
	occupy_worker "${@:2}"
	spawn idle worker -q "$queue" "${@:3}" ./job
	put late{1..4}
	idle_worker_takes_over 4
	await_depth 10 0 "$queue"
}

@test "no job waits behind a long one: classic queue" { dispatches_fairly classic 1; }
@test "no job waits behind a long one: classic queue, resident" { dispatches_fairly classic 1 --resident; }

# bats test_tags=slow
@test "no job waits behind a long one: quorum queue" { dispatches_fairly quorum 1; }

# bats test_tags=slow
@test "no job waits behind a long one: quorum queue, resident" { dispatches_fairly quorum 1 --resident; }

# bats test_tags=slow
@test "no job waits behind a long one in each of three slots" { dispatches_fairly classic 3; }

# bats test_tags=slow
@test "behind a long batch waits at most the job that would have filled it" {
	queue declare --queue-type classic "$queue"
	occupy_worker 1 --batch 2,0.05
	spawn idle worker -q "$queue" ./job
	put late{1..4}
	await 60 eval '[ "$(grep -c late started)" -ge 3 ]'
}

# bats test_tags=slow
@test "a worker with several queues keeps only the next job of each" {
	queue declare "$queue.other"
	occupy_worker 1 -q "$queue.other"
	printf '%s\n' late{1..4} | send -l -q "$queue.other"
	spawn idle worker -q "$queue.other" ./job
	idle_worker_takes_over 3
}

# bats test_tags=slow
@test "no job waits in the room that a worker made for a held retry" {
	local -a options=(-q "$queue" --delays 10m --hold 10m)
	queue declare --queue-type classic "$queue"
	worker --setup "${options[@]}"
	spawn busy worker "${options[@]}" -P 2 ./job
	put bad=1 long long
	await 60 have_started 2 long
	put late{1..4}
	spawn idle worker "${options[@]}" ./job
	idle_worker_takes_over 4
}

# bats test_tags=slow
@test "an auto-delete queue outlasts a long job of its only worker" {
	queue declare --queue-type classic --auto-delete "$queue"
	occupy_worker 1 --declare passive
	publish_pika '' "$queue" late
	rm gate
	await 60 have_started 1 late
	stop_worker busy
}

# bats test_tags=slow
@test "a busy worker subscribes again when the queue's other consumer leaves" {
	queue declare --queue-type classic "$queue"
	occupy_worker 1 --resident
	spawn idle worker -q "$queue" ./job
	put late{1..4}
	await 60 have_started 4 late
	stop_worker idle
	await_consumers 30 1 "$queue"
}

# bats test_tags=slow
@test "a worker fills all of its slots again after it has yielded" {
	queue declare --queue-type classic "$queue"
	occupy_worker 3 --resident
	spawn idle worker -q "$queue" ./job
	put late{1..4}
	await 60 have_started 4 late
	stop_worker idle
	rm gate
	put quick
	await 60 have_started 201 quick
	touch gate
	put long long long
	await 60 eval 'kill -USR2 "$busy_pid"; grep -q "3 running" busy.err'
}

# bats test_tags=slow
@test "a job that only a busy worker can take is not requeued again and again" {
	queue declare --queue-type quorum "$queue"
	occupy_worker 1
	put late
	sleeps "$busy_pid"
	kill -TERM "$busy_pid"
	await_depth 10 1 "$queue"
	rm gate
	expect_status 0 busy
	[ "$(requeues)" -le 2 ]
}

@test "a quorum queue's only worker does not take its cancelled subscription for a peer" {
	worker --setup -q "$queue" --delays 10m --hold 10m
	spawn_proxy --trace trace
	spawn busy worker -u "$through$vhost" -q "$queue" -P 2 --delays 10m --hold 10m ./job
	put long bad=1 long late
	await 60 have_started 2 long
	sleeps "$busy_pid"
	rm gate
	await 60 have_started 1 late
	[ "$(grep -c subscribed trace)" -eq 2 ]
	run -1 grep 'returned [1-9]' trace
}

# --- fair dispatch under a delivery limit ---------------------------------------------------------

declare_limited() { # LIMIT
	limits_classic || skip 'a requeue does not count on this broker'
	queue declare --queue-type quorum --delivery-limit "$1" "$queue"
}

# The worker `busy' has a long job, and behind it 12 late ones that have used up the limit of 1.
# A change of the prefetch just as they return would make the broker drop them: see lib/consumer/consumer.h.
# The quick jobs are too few for a third change, which takes 148, and the first two happen during their backlog.
hold_redelivered() {
	local login=${guest_url:-$AMQP_URL}
	put long late{1..12}
	spawn holder worker -q "$queue" -p 13 sleep 600
	await_depth 60 0 "$queue"
	spawn_proxy --delay 0.05 # With this round trip, the jobs are quick even on a busy machine.
	spawn busy worker -u "${login%@*}@${through#*@}$vhost" -q "$queue" --resident ./job
	put quick{1..140}
	await 60 have_started 140 quick
	kill -KILL "$holder_pid"
	await 60 have_started 1 long
	await_depth 60 0 "$queue"
}

# bats test_tags=slow,oldbroker
@test "redelivered jobs behind a long one reach an idle worker, without another requeue" {
	declare_limited 1
	hold_redelivered
	spawn idle worker -q "$queue" -p 1 ./job
	idle_worker_takes_over 12
	[ "$(cat busy.err idle.err)" = '' ]
}

# bats test_tags=slow,oldbroker
@test "a stop does not requeue redelivered jobs that the worker has prefetched" {
	declare_limited 1
	hold_redelivered
	kill -TERM "$busy_pid"
	await 60 holds 1 "$queue"
	rm gate
	expect_status 0 busy
	worker -q "$queue" -p 1 --until-empty ./job
	have_started 12 late
	[ ! -s busy.err ]
}

# bats test_tags=slow,oldbroker
@test "a worker that may not copy redelivered jobs keeps them" {
	need_log
	declare_limited 1
	add_guest "rmq-test-$queue" '' '' '.*'
	hold_redelivered
	spawn idle worker -q "$queue" -p 1 ./job
	await 60 is_logged "basic.publish.*'$VHOST' refused for user 'rmq-test-$queue'"
	rm gate
	await 60 have_started 12 late
	stop_worker busy
	[ ! -s busy.err ]
}

# bats test_tags=slow,oldbroker
@test "a worker that may not copy redelivered jobs requeues them at a stop, and warns" {
	need_control ctl vhosts
	declare_limited 3
	add_guest "rmq-test-$queue" '' '' '.*'
	hold_redelivered
	kill -TERM "$busy_pid"
	await_log 'counts each requeue' busy.err
	rm gate
	expect_status 0 busy
	await_depth 60 $((12 - $(grep -c late started))) "$queue"
}

# The limit grows with the round trip from 10 ms on, and a broker that other tests saturate is that slow.
# bats test_tags=harm,oldbroker
@test "little of a backlog that is all redelivered waits behind a long job" {
	declare_limited 1
	put quick{1..400} long late{1..600}
	receive -q "$queue" --peek --until-empty >/dev/null
	spawn busy worker -q "$queue" --resident ./job
	await 60 have_started 1 long
	sleeps "$busy_pid"
	await 60 holds 500 "$queue" # Without a peer, the worker keeps its surplus for five minutes.
	rm gate
	await 60 have_started 600 late
}

# bats test_tags=slow,oldbroker
@test "under a stated limit of 1, nothing is requeued for fairness" {
	declare_limited 1
	occupy_worker 1 --resident --delivery-limit 1
	put late{1..4}
	spawn_proxy --trace trace
	spawn idle worker -u "$through$vhost" -q "$queue" -p 1 ./job
	idle_worker_takes_over 4
	run -1 grep 'returned [1-9]' trace
}
