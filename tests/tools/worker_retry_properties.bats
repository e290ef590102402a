#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The routing key and the expiration of a retried message.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

put_with_key() { # BODY...
	peer bind "$queue" amq.direct "key.$queue"
	for body; do publish_pika amq.direct "key.$queue" "$body"; done
}

retry_all() { # [OPTION...]
	run -0 worker -q "$queue" --delays 100ms --hold 0 --until-done -W 60 "$@" sh -c '[ "$AMQP_ATTEMPT" = 2 ]'
}

@test "the first retry that changes a routing key warns" {
	queue declare "$queue" --dead-letter-exchange amq.topic
	put_with_key a b
	retry_all
	[ "$(grep warning <<<"$output")" = "worker: warning: retries return with the routing key '$queue' instead of \
'key.$queue'; if the queue's dead-letter exchange routes by key, it can drop them: then give --retry-type=classic, \
and otherwise --retry-type=quorum" ]
}

@test "no retry warns if the key stays, if --retry-type is given, or if dead letters get a fixed key" {
	queue declare "$queue" --dead-letter-exchange amq.topic
	put a
	retry_all
	[[ $output != *warning* ]]
	put_with_key b
	retry_all --retry-type quorum
	[[ $output != *warning* ]]
	queue+=.fixed
	queue declare "$queue" --dead-letter-exchange amq.topic --dead-letter-routing-key fixed
	put_with_key c
	retry_all
	[[ $output != *warning* ]]
}

@test "a copy to the work queue keeps its routing key" {
	declare_queue "$queue"
	put_with_key bad
	run -1 worker -q "$queue" --attempts 3 --delays 100ms -c 1 false
	peer get-json "$queue" >got
	[ "$(json 'it["routing_key"], it["headers"]["x-attempt"]' got)" = "[\"key.$queue\", 1]" ]
}

@test "retries outlive their expiration with one warning, and get AMQP_EXPIRATION" {
	for hold in 0 10; do
		queue+=x
		declare_queue "$queue"
		spawn w worker -q "$queue" --attempts 3 --delays 4500ms,100ms --hold $hold sh -c 'echo "$AMQP_EXPIRATION"; false'
		await_consumers 30 1 "$queue"
		publish_pika '' "$queue" bad '{"expiration": "3000", "message_id": "m1"}'
		await_depth 30 1 "$queue.dead"
		stop_worker
		[ "$(xargs <w.out)" = '3000 3000 3000' ]
		[ "$(grep warning w.err)" = "worker: warning: message 'm1' is retried although its expiration of 3000 ms \
has passed; a job can check AMQP_EXPIRATION and exit with 65" ]
	done
}

@test "a retry before its expiration gets no warning" {
	work-publish -q "$queue" --expiration 1h job
	retry_all
	[[ $output != *warning* ]]
}
