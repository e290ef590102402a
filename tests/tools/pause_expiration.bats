#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Before RabbitMQ 4.1, a retry or delay queue that another client is creating takes messages before its TTL applies.
# A queue that is declared without a TTL stands in for it here.
# shellcheck disable=SC2016 # code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=paused_$BATS_TEST_NUMBER
}

teardown() { [ -z "${stand_in:-}" ] || drop "$stand_in"; }

applies_ttl_late() { peer version | grep -qE '^(3|4\.0)\.'; }

# Prints "null" if the first message has none, and nothing if no message comes.
expiration_in() { # QUEUE
	await_depth 60 1 "$1" && receive -q "$1" --peek -J | jq -r .properties.expiration
}

declare_without_ttl() { # QUEUE EXCHANGE [KEY]
	applies_ttl_late || skip 'this broker creates a queue with its TTL'
	stand_in=$1
	drop "$1"
	queue declare "$1" --queue-type quorum --dead-letter-exchange "$2" ${3:+--dead-letter-routing-key "$3"}
}

@test "a job returns from a retry queue whose TTL does not apply yet, with its own expiration" {
	declare_without_ttl "$queue.retry.200ms" '' "$queue"
	queue declare "$queue.dead" --queue-type quorum
	work-publish -q "$queue" --expiration 1h job
	run -1 worker -q "$queue" --attempts 2 --delays 200ms --hold 0 --until-done -W 60 \
		sh -c 'echo "$AMQP_EXPIRATION" >>seen; false'
	[ "$(xargs <seen)" = '3600000 3600000' ]
	[ "$(expiration_in "$queue.dead")" = null ]
}

@test "a delayed message leaves a delay queue whose TTL does not apply yet, and arrives without an expiration" {
	send -q "$queue" --delay 1 first
	receive -q "$queue" -c 1 -W 60
	declare_without_ttl rmq-delay.1s rmq-delay.due
	queue bind rmq-delay.1s rmq-delay.1s '#'
	send -q "$queue" --delay 1 --declare=none x
	[ "$(expiration_in "$queue")" = null ]
}

@test "a message that is already due passes its destination's delay queue, whose TTL does not apply yet" {
	send -q "$queue" --delay 0 first
	receive -q "$queue" -c 1 -W 60
	declare_without_ttl "rmq-delay.queue.$queue" '' "$queue"
	queue bind "rmq-delay.queue.$queue" rmq-delay.due "#.$queue"
	send -q "$queue" --delay 0 --declare=none x
	[ "$(expiration_in "$queue")" = null ]
}

# bats test_tags=newbroker
@test "a job that is moved or restored from its retry queue into the work queue has no expiration" {
	local waiting=null
	if applies_ttl_late; then waiting=3600000; fi
	put job
	run -1 worker -q "$queue" --delays 1h -c 1 false
	[ "$(expiration_in "$queue.retry.1h")" = "$waiting" ]
	receive -q "$queue.retry.1h" --peek -J >dump
	move "$queue.retry.1h" "$queue"
	send -J --restore -q "$queue" -f dump
	[ "$(receive -q "$queue" -c 2 -W 60 -J | jq -r .properties.expiration | xargs)" = 'null null' ]
}

@test "a delayed message that is moved to its destination early has no expiration" {
	send -q "$queue" --delay 4096 x
	move rmq-delay.4096s "$queue"
	[ "$(expiration_in "$queue")" = null ]
}

@test "a message keeps its expiration when it is moved from another program's queue with a retry queue's name" {
	queue declare "$queue"
	send -q "$queue.retry.1h" --expiration 1h x
	move "$queue.retry.1h" "$queue"
	[ "$(expiration_in "$queue")" = 3600000 ]
}

# bats test_tags=slow
@test "a worker that has known its retry queues for ten seconds gives a copy no expiration" {
	put job
	run -1 worker -q "$queue" --delays 1h -c 1 sh -c 'sleep 10.1; false'
	[ "$(expiration_in "$queue.retry.1h")" = null ]
}
