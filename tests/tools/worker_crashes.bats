#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A job that kills its worker, on a quorum queue with a delivery limit.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

# ./job reads bodies as lines. A "bad" one kills the worker once that has sent its earlier acks, and "bad-now" does so
# at once. A "slow" one outlasts a bad job that runs beside it.
setup() {
	setup_case
	touch killed
	cat >job <<-'END'
		#!/bin/sh
		bodies=$(cat)
		case $bodies in
		bad-now) kill -KILL $PPID; exit 1 ;;
		*bad*) sleep 0.2; echo >>killed; kill -KILL $PPID; exit 1 ;;
		*slow*) sleep 1 ;;
		esac
		echo "$bodies" >>log
	END
	chmod +x job
}

limited() { queue declare "$queue" --queue-type quorum --delivery-limit "$@"; } # LIMIT [OPTION...]
contents() { receive -q "$1" --until-empty | sort -u | xargs; }                # QUEUE
finished() { sort -u log | xargs; }

crash() { # TIMES
	for _ in $(seq "$1"); do run -137 worker -q "$queue" -p 10 -- sh -c 'sleep 0.1; kill -KILL $PPID'; done
}

# Restarts the worker for as long as it is killed, and leaves its last status in $status.
supervise() { # OPTION...
	for _ in {1..50}; do
		run worker -q "$queue" --attempts 3 --delays 10ms --until-done -W 60 "$@" ./job
		[ "$status" -eq 137 ] || return 0
		await_consumers 10 0 "$queue"
	done
	return 1
}

# bats test_tags=core
@test "a job that keeps killing its worker goes to QUEUE.dead, and the jobs prefetched with it run" {
	limited 4
	put a bad b c
	supervise --delivery-limit 4 -p 10
	[ "$status" -eq 1 ]
	[ "$(finished), $(wc -l <killed), $(depth "$queue"), $(depth "$queue.dead")" = 'a b c, 4, 0, 1' ]
	why='not run, because it was delivered too often, and its queue may drop it at the next crash'
	[[ $output == *"$why; it goes to '$queue.dead'"* ]]
	peer get-json "$queue.dead" >message
	[ "$(json '[it["headers"][f"x-{name}"] for name in ("dead-reason", "last-error")]' message)" = \
		"[\"delivery_limit\", \"$why\"]" ]
}

# bats test_tags=slow,oldbroker
@test "without --delivery-limit, it goes there at the 21st delivery" {
	limited 20
	put bad a b
	supervise -p 10
	[ "$(finished), $(wc -l <killed), $(contents "$queue.dead")" = 'a b, 20, bad' ]
}

# bats test_tags=timing,oldbroker
@test "good jobs that were running beside it at each crash are not blamed" {
	limited 4
	put slow1 bad slow2 slow3
	supervise --delivery-limit 4 -P 4
	[ "$(finished), $(contents "$queue.dead")" = 'slow1 slow2 slow3, bad' ]
}

# bats test_tags=oldbroker
@test "good messages of its batch are not blamed" {
	limited 4
	put a bad b c
	supervise --delivery-limit 4 --batch 4,1
	[ "$(finished), $(contents "$queue.dead")" = 'a b c, bad' ]
}

# bats test_tags=oldbroker
@test "a second such job does not kill the worker before the first one is saved" {
	limited 4
	put bad a
	run -137 worker -q "$queue" --attempts 3 --delays 10ms -p 10 ./job
	put bad-now b
	supervise --delivery-limit 4 -p 10
	[ "$(finished), $(contents "$queue.dead")" = 'a b, bad bad-now' ]
}

@test "with --order-by, the jobs behind it go to QUEUE.dead too, in order" {
	limited 3
	put bad a b
	supervise --delivery-limit 3 --order-by routing-key
	[ "$(finished), $(receive -q "$queue.dead" --until-empty | xargs)" = ', bad a b' ]
}

# bats test_tags=oldbroker
@test "a queue with a dead-letter exchange is left to dead-letter it, but not the jobs behind it" {
	queue declare "$queue.own"
	limited 3 --dead-letter-exchange '' --dead-letter-routing-key "$queue.own"
	put bad a b
	supervise --delivery-limit 3 -p 10
	await_depth 10 1 "$queue.own"
	[ "$(finished), $(wc -l <killed), $(depth "$queue.dead")" = 'a b, 4, 0' ]
}

# bats test_tags=oldbroker
@test "jobs that are requeued until their queue dead-letters them get no further runs" {
	worker --setup -q "$queue" --attempts 3 --delays 10ms
	peer version | grep -q '^3' && skip 'this broker has no default limit'
	put a b
	spawn w worker -q "$queue" --attempts 3 --delays 10ms -P 2 --exit-map 1=reject-requeue -- sh -c 'echo >>log; exit 1'
	await_depth 10 2 "$queue.dead"
	stop_worker
	[ "$(wc -l <log)" -eq 42 ]
}

@test "a job runs at its last delivery if that follows fewer than three" {
	limited 2
	put a
	crash 2
	supervise --delivery-limit 2
	[ "$status, $(finished)" = '0, a' ]
}

@test "a job runs if its count shows that the limit is not the stated one, or if there is none" {
	limited 100
	for limit in 3 -1; do
		put "job$limit"
		crash 4
		supervise --delivery-limit "$limit"
		[ "$status" -eq 0 ]
	done
	[ "$(wc -l <log)" -eq 2 ]
}

@test "a worker that may not look at the queue's arguments saves it too" {
	limited 3
	put bad
	worker --setup -q "$queue" --attempts 3 --delays 10ms
	restrict '' '.*' '.*'
	export guest_url=$url
	supervise --delivery-limit 3 --url "$url" --declare=passive
	[ "$(wc -l <killed), $(contents "$queue.dead")" = '3, bad' ]
}

# bats test_tags=oldbroker
@test "a worker that may not publish runs the jobs at their last delivery" {
	limited 3
	put a b c
	crash 3
	worker --setup -q "$queue" --attempts 3 --delays 10ms
	restrict '' '' '.*'
	export guest_url=$url
	supervise --delivery-limit 3 -p 10 --url "$url"
	[[ $output == *'needs write permission'* ]]
	[ "$(finished), $(depth "$queue")" = 'a b c, 0' ]
}

@test "other jobs go on while a full QUEUE.dead refuses it" {
	limited 3
	put a b
	crash 3
	fill "$queue.dead" 1 --queue-type classic --max-length 1 --overflow reject-publish
	put c
	spawn w worker -q "$queue" --attempts 3 --delays 10ms --delivery-limit 3 -p 10 ./job
	await 10 has_run 2
	[ "$(finished)" = 'b c' ]
	queue purge "$queue.dead"
	await_depth 10 1 "$queue.dead"
	stop_worker
}

# bats test_tags=oldbroker
@test "the jobs of the worker's other queue are not blamed" {
	limited 4
	queue declare "$queue.other" --queue-type quorum --delivery-limit 4
	put bad
	printf '%s\n' a b | work-publish -q "$queue.other" -l
	supervise --delivery-limit 4 -q "$queue.other" -p 10
	[ "$(finished), $(contents "$queue.dead"), $(depth "$queue.other.dead")" = 'a b, bad, 0' ]
}
