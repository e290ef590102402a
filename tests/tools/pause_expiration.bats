#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Before RabbitMQ 4.1, a retry or delay queue that another client is creating takes messages before its TTL applies.
# A queue that is replaced by one without a TTL stands in for it here.
# shellcheck disable=SC2016 # code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=paused_$BATS_TEST_NUMBER
}

teardown() {
	end_spawned
	[ -z "${stand_in:-}" ] || drop "$stand_in"
}

applies_ttl_late() { peer version | grep -qE '^(3|4\.0)\.'; }

# Prints "null" if the queue's only message has none, and nothing if no message comes.
expiration_in() { # QUEUE
	await_depth 60 1 "$1" && receive -q "$1" --peek -J | jq -r .properties.expiration
}

replace_without_ttl() { # QUEUE EXCHANGE [KEY]
	stand_in=$1
	drop "$1"
	queue declare "$1" --queue-type quorum --dead-letter-exchange "$2" ${3:+--dead-letter-routing-key "$3"}
}

# The worker must fail its job within ten seconds of its declaration.
# bats test_tags=slow,timing,oldbroker
@test "a job returns from a new retry queue whose TTL does not apply yet, with its own expiration" {
	applies_ttl_late || skip 'this broker creates a queue with its TTL'
	spawn w worker -q "$queue" --attempts 2 --delays 200ms --hold 0 sh -c 'echo "$AMQP_EXPIRATION" >>seen; false'
	await_log 'declared the queues' w.err
	replace_without_ttl "$queue.retry.200ms" '' "$queue"
	work-publish -q "$queue" --expiration 1h job
	[ "$(expiration_in "$queue.dead")" = null ]
	[ "$(xargs <seen)" = '3600000 3600000' ]
}

@test "a retry queue that the worker has only found keeps a job, although it has no dead-letter exchange" {
	declare_queue "$queue.retry.200ms"
	declare_queue "$queue.dead"
	put job
	run -1 worker -q "$queue" --attempts 2 --delays 200ms --hold 0 -c 1 false
	[ "$(expiration_in "$queue.retry.200ms")" = null ]
}

# bats test_tags=slow
@test "ten seconds after its declaration, a retry queue gets a job without an expiration" {
	put job
	run -1 worker -q "$queue" --delays 1h -c 1 sh -c 'sleep 10.1; false'
	[ "$(expiration_in "$queue.retry.1h")" = null ]
}

@test "a delayed message leaves a delay queue whose TTL does not apply yet, and arrives without an expiration" {
	send -q "$queue" --delay 1 first
	receive -q "$queue" -c 1 -W 60
	replace_without_ttl rmq-delay.1s rmq-delay.due
	queue bind rmq-delay.1s rmq-delay.1s '#'
	send -q "$queue" --delay 1 --declare=none x
	[ "$(expiration_in "$queue")" = null ]
}

@test "a message that is already due passes its destination's delay queue, whose TTL does not apply yet" {
	send -q "$queue" --delay 0 first
	receive -q "$queue" -c 1 -W 60
	replace_without_ttl "rmq-delay.queue.$queue" '' "$queue"
	queue bind "rmq-delay.queue.$queue" rmq-delay.due "#.$queue"
	send -q "$queue" --delay 0 --declare=none x
	[ "$(expiration_in "$queue")" = null ]
}

@test "a job that is moved, restored or replayed from a new retry queue has no expiration" {
	put job
	run -1 worker -q "$queue" --delays 1h -c 1 false
	receive -q "$queue.retry.1h" -c 1 -W 60 -J | jq -c '.properties.expiration = "3600000"' >dump
	jq -c 'del(.queue)' dump | send -J -e '' -r "$queue.retry.1h"
	[ "$(expiration_in "$queue.retry.1h")" = 3600000 ]
	move "$queue.retry.1h" "$queue"
	send -J --restore -q "$queue" -f dump
	send -J -q "$queue" -f dump
	[ "$(receive -q "$queue" -c 3 -W 60 -J | jq -r .properties.expiration | xargs)" = 'null null null' ]
}

@test "a waiting message can be delayed anew, or moved to its destination without an expiration" {
	send -q "$queue" --delay 8192 x
	receive -q rmq-delay.8192s -c 1 -W 60 -J | send -J -q "$queue" --delay 4096
	[ "$(expiration_in rmq-delay.4096s)" = 4096000 ]
	move rmq-delay.4096s "$queue"
	[ "$(expiration_in "$queue")" = null ]
}

@test "a message of another program's queue with a retry queue's name keeps its expiration" {
	declare_queue "$queue"
	send -q "$queue.retry.1h" --expiration 1h x
	receive -q "$queue.retry.1h" --peek -J | send -J -q "$queue.replayed"
	[ "$(expiration_in "$queue.replayed")" = 3600000 ]
	move "$queue.retry.1h" "$queue"
	[ "$(expiration_in "$queue")" = 3600000 ]
}
