# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# When a worker takes a message, when it frees a key of --order-by, and how often it requeues or copies a message.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2030,SC2031,SC2016

bats_require_minimum_version 1.5.0
load ../broker
load ../broker_log

setup_file() { new_vhost; }

# The job serves as a command and as a resident handler. It notes each body in ./started, and acts on its suffix.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=decisions_$BATS_TEST_NUMBER
	touch started gate
	cat >job <<-'END'
		#!/bin/sh
		handle() {
			echo "$1" >>started
			case $1 in
			*long) while [ -e gate ]; do sleep 0.1; done ;;
			*crash) kill -KILL $$ ;;
			*=*) return "${1#*=}" ;;
			esac
		}
		while read -r first envelope || [ -n "$first" ]; do
			[ -n "$envelope" ] || { handle "$first" && continue; exit; }
			body=${envelope##*\"payload\":\"}
			handle "${body%%\"*}"
			echo "$first $?" >&3
		done
	END
	chmod +x job
}

teardown() {
	rm -f gate
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "$queue"
}

have_started() { [ "$(grep -c -e "$2" started)" -eq "$1" ]; } # N PATTERN

stop_worker() { # NAME
	local pid=${1}_pid
	kill -TERM "${!pid}"
	expect_status 0 "$1"
}

# --- fair dispatch --------------------------------------------------------------------------------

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

# bats test_tags=slow
@test "redelivered jobs behind a long one reach an idle worker, without another requeue" {
	declare_limited 1
	hold_redelivered
	spawn idle worker -q "$queue" -p 1 ./job
	idle_worker_takes_over 12
	[ "$(cat busy.err idle.err)" = '' ]
}

# bats test_tags=slow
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

# bats test_tags=slow
@test "a worker that may not copy redelivered jobs keeps them" {
	need_log
	declare_limited 1
	add_guest "$queue" '' '' '.*'
	hold_redelivered
	spawn idle worker -q "$queue" -p 1 ./job
	await 60 is_logged "basic.publish.*'$VHOST' refused for user '$queue'"
	rm gate
	await 60 have_started 12 late
	stop_worker busy
	[ ! -s busy.err ]
}

# bats test_tags=slow
@test "a worker that may not copy redelivered jobs requeues them at a stop, and warns" {
	need_control ctl vhosts
	declare_limited 3
	add_guest "$queue" '' '' '.*'
	hold_redelivered
	kill -TERM "$busy_pid"
	await_log 'counts each requeue' busy.err
	rm gate
	expect_status 0 busy
	await_depth 60 $((12 - $(grep -c late started))) "$queue"
}

# The limit grows with the round trip from 10 ms on, and a broker that other tests saturate is that slow.
# bats test_tags=harm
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

# bats test_tags=slow
@test "under a stated limit of 1, nothing is requeued for fairness" {
	declare_limited 1
	occupy_worker 1 --resident --delivery-limit 1
	put late{1..4}
	spawn_proxy --trace trace
	spawn idle worker -u "$through$vhost" -q "$queue" -p 1 ./job
	idle_worker_takes_over 4
	run -1 grep 'returned [1-9]' trace
}

# --- order ----------------------------------------------------------------------------------------

# The letter that a body begins with is its key.
put_keyed() { # BODY...
	for body in "$@"; do send -q "$queue" -H "k=${body:0:1}" "$body"; done
}

left_of_key_a() { receive -q "$queue" --until-empty | grep ^a | paste -s -d ' '; }

# A worker that has seen its dead-letter queue stops when it may not write to it. Newer brokers hide that queue.
denied_copy_keeps_key() { # OPTION...
	need_control ctl vhosts
	queue declare --queue-type classic "$queue"
	worker --setup -q "$queue"
	put_keyed a1=65 a2
	add_guest "$queue" '' '' "^$queue\$"
	spawn w worker -u "$guest_url" -q "$queue" --order-by header:k "$@" ./job
	await_log 'needs write permission' w.err
	if AMQP_URL=$guest_url depth "$queue.dead"; then
		expect_status 77 w
	else
		put_keyed a3 b1 b2
		await_log b2 started
		stop_worker w
	fi
	have_started 0 '^a[23]'
	[[ $(left_of_key_a) == 'a1=65 a2'* ]]
}

@test "a denied dead letter keeps its key, and other keys go on" { denied_copy_keeps_key; }

# bats test_tags=slow
@test "a denied dead letter keeps its key: resident" { denied_copy_keeps_key --resident -P 2; }

# After the quick jobs, b1 is sent ahead as the last job. The handler never reads it, so one more job may start.
crash_keeps_key() { # TYPE
	local -a options=(-q "$queue" --delays 10m)
	queue declare --queue-type "$1" "$queue"
	worker --setup "${options[@]}"
	put quick{1..200}
	put_keyed a1crash a2 b1
	run -0 timeout 60 worker "${options[@]}" --resident --order-by header:k -p 200 --max-jobs 202 ./job
	run -0 grep -v quick started
	[ "${lines[*]}" = 'a1crash b1' ]
	[ "$(left_of_key_a)" = 'a1crash a2' ]
}

@test "a crash among the last jobs keeps its key, and other keys go on" { crash_keeps_key classic; }

# bats test_tags=slow
@test "a crash among the last jobs keeps its key: quorum queue" { crash_keeps_key quorum; }

# bats test_tags=slow
@test "a dead letter that is too large to copy keeps its key" {
	worker --setup -q "$queue"
	send -q "$queue" -H k=a -H "padding=$(printf %0130850d 0)" a1=65
	put_keyed a2
	spawn w worker -q "$queue" --order-by header:k ./job
	await_log 'cannot copy' w.err
	put_keyed b1
	await_log b1 started
	stop_worker w
	have_started 0 a2
}

@test "a discard frees its key" {
	put_keyed a1=3 a2
	run -0 timeout 60 worker -q "$queue" --order-by header:k --exit-map 3=reject --until-empty ./job
	[ "$(cat started)" = $'a1=3\na2' ]
}

# --- requeues -------------------------------------------------------------------------------------

# Takes the first message of the quorum queue, and prints how often it had been requeued.
requeues() {
	peer get-json "$queue" >message
	json 'max(it.get("headers", {}).get(f"x-{name}-count", 0) for name in ("acquired", "delivery"))' message
}

requeues_once() { # STATUS ARG...
	queue declare --queue-type quorum "$queue"
	put job=3
	run "-$1" timeout 60 worker -q "$queue" "${@:2}"
	run -0 requeues
	[ "$output" -eq 1 ]
}

@test "one requeue: the action stop" { requeues_once 70 --exit-map 3=stop ./job; }
@test "one requeue: the action stop, resident" { requeues_once 70 --exit-map 3=stop --resident ./job; }
@test "one requeue: the action stop, in a batch" { requeues_once 70 --exit-map 3=stop --batch 2,0.05 ./job; }
@test "one requeue: the action stop, in order" { requeues_once 70 --exit-map 3=stop --order-by routing-key ./job; }
@test "one requeue: --halt-after" { requeues_once 75 --halt-after 1 ./job; }
@test "one requeue: a failure of the last job" { requeues_once 0 --max-jobs 1 ./job; }

@test "one requeue: a command that cannot start" {
	echo '#!/no/interpreter' >job
	requeues_once 127 ./job
}

@test "one requeue: output that cannot be written" {
	[ -c /dev/full ] || skip 'no /dev/full'
	queue declare --queue-type quorum "$queue"
	put job
	run -74 sh -c 'worker -q "$0" --tag cat >/dev/full' "$queue"
	[ "$(requeues)" -eq 1 ]
}

@test "one requeue: a denied copy" {
	need_control ctl vhosts
	worker --setup -q "$queue" --attempts 1
	put job=3
	add_guest "$queue" '' '' "^$queue"
	run -77 timeout 60 worker -u "$guest_url" -q "$queue" --attempts 1 ./job
	[ "$(requeues)" -eq 1 ]
}

@test "failures without a dead-letter queue do not use up a low delivery limit" {
	local -a limit=()
	! limits_classic || limit=(--delivery-limit 3) # Before RabbitMQ 4.3, every requeue counts.
	queue declare --queue-type quorum --delivery-limit 3 "$queue"
	put job
	spawn_proxy --trace trace
	for _ in {1..6}; do run -1 worker -u "$through$vhost" -q "$queue" "${limit[@]}" -c 1 -W 30 false; done
	await_depth 10 1 "$queue"
	run -1 grep rejected trace
}

@test "no warning that a queue from --setup drops what is requeued" {
	worker --setup -q "$queue"
	put quick{1..5}
	for _ in 1 2 3; do
		run -0 worker -q "$queue" -p 5 --max-jobs 1 ./job
		[ "$output" = '' ]
	done
}

# --- copies ---------------------------------------------------------------------------------------

# Each message that this queue refuses leaves a dead letter in $queue.refused.
declare_full() { # QUEUE
	queue declare --queue-type classic "$queue.refused"
	queue declare --queue-type classic --max-length 1 --overflow reject-publish-dlx --dead-letter-exchange '' \
		--dead-letter-routing-key "$queue.refused" "$1"
	send -q "$1" filler
}

copies_once() { # BODY
	put "$1"
	run timeout 60 worker -q "$queue" --delays 1h --retry-time 0 --max-jobs 1 ./job
	[[ $status == 0 || $status == 75 ]]
	await 10 holds 1 "$queue.refused"
	[ "$(depth "$queue.refused")" -eq 1 ]
	[ "$(get_pika "$queue")" = "$1" ]
}

@test "--retry-time 0: a refused dead letter is published once, and the original stays" {
	declare_full "$queue.dead"
	queue declare "$queue.retry.1h"
	copies_once job=65
}

@test "--retry-time 0: a refused retry is published once, and the original stays" {
	declare_full "$queue.retry.1h"
	queue declare "$queue.dead"
	copies_once job=1
}
