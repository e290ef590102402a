# SPDX-License-Identifier: MIT
# What queue info says about a worker's retry queues, and whether its advice works.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

# Sends N messages with the key QUEUE.new, and lets each of them fail once.
fail_once() { # QUEUE N WORKER-OPTION...
	queue declare --if-missing -- "$1"
	queue bind -- "$1" amq.direct "$1.new"
	seq "$2" | send -l -e amq.direct -r "$1.new"
	run -1 worker -q "$1" -c "$2" --attempts 2 --hold 0 "${@:3}" -- sh -c 'echo no disk >&2; exit 1'
}

# Only dead letters with the key QUEUE.new reach QUEUE.sink.
route_by_key() { # QUEUE DECLARE-OPTION...
	queue declare "$@" --dead-letter-exchange amq.topic
	queue bind "$1" amq.direct "$1.new"
	queue declare "$1.sink"
	queue bind "$1.sink" amq.topic "$1.new"
}

reject_one() { worker -q "$1" -c 1 -W 60 --exit-map 0=reject "${@:2}" -- cat; } # QUEUE WORKER-OPTION...
suggested() { queue info -- "$2" | grep "^ *rmq $1 "; }                         # PROGRAM QUEUE
checks_routes() { queue info -J "$1" | grep -q '"checked":[^]]*"dead-letter routes"'; }

@test "a retry's key that the dead-letter exchange does not route" {
	route_by_key keyed
	fail_once keyed 2 --delays 1s
	soon finds keyed 'no_consumer retry_changes_key'
	says keyed "Retries return from queue 'keyed.retry.1s' with the key 'keyed'. Dead letters with that key are dropped, because exchange 'amq.topic' has no binding for them." \
		'Route that key too, or replace the retry queues with those of --retry-type classic.'
	run reject_one keyed
	await_depth 60 1 keyed
	queue bind keyed.sink amq.topic keyed
	soon finds keyed no_consumer
	run reject_one keyed
	[ "$(receive -q keyed.sink -c 1 -W 60)" = 2 ]
}

@test "a retry's key is no finding with classic retries, a dead-letter key or a fanout exchange" {
	route_by_key kept
	worker --setup -q kept --attempts 2 --delays 1h --retry-type classic
	route_by_key fixed --dead-letter-routing-key fixed.new
	queue declare fanned --dead-letter-exchange amq.fanout
	queue bind fixed.sink amq.fanout
	for queue in fixed fanned; do fail_once "$queue" 1 --delays 1h; done
	for queue in kept fixed fanned; do
		soon checks_routes "$queue"
		soon finds "$queue" no_consumer
	done
}

@test "retries are not blamed if no key has a route" {
	queue declare lost --dead-letter-exchange amq.topic
	fail_once lost 1 --delays 1h
	soon finds lost 'no_consumer dead_letters_unroutable'
}

@test "the suggested peek shows the errors in a quorum retry queue, and loses nothing beyond its delivery limit" {
	worker --setup -q "it's" --attempts 2 --delays 1h
	run -1 suggested receive "it's"
	fail_once "it's" 3 --delays 1h
	soon says "it's" 'retry.1h: ready 3' '--peek --count-by x-last-error --delivery-limit'
	soon finds "it's" no_consumer
	suggested receive "it's" >peek
	[ "$(sh peek 2>&1)" = $'3\tno disk' ]
	for _ in {1..22}; do
		await_depth 60 3 "it's.retry.1h"
		[ "$(sh peek)" = $'3\tno disk' ]
	done
	await_depth 60 3 "it's.retry.1h"
	[ "$(receive -q "it's.retry.1h" -c 3 -F '%{x-attempt} %{x-origin-routing-key}\n' | uniq)" = "1 it's.new" ]
}

@test "a delay queue that a worker serves is no finding, and the peek shows what the worker does not hold" {
	fail_once served 13 --delays 1h --retry-type classic
	spawn worker worker -q served --attempts 2 --delays 1h -- true
	soon says served 'served.delay.1h: ready 3, unacked 10'
	soon finds served ''
	run -0 --separate-stderr sh -c "$(suggested receive served)"
	[ "$output" = $'3\tno disk' ]
	end_spawned
	await_depth 60 13 served.delay.1h
}

@test "the suggested move frees the messages of an old delay queue, with their attempts and keys" {
	route_by_key old
	fail_once old 2 --delays 1h --retry-type classic
	spawn worker worker -q old --attempts 2 --delays 2h --retry-type classic --exit-map 3=reject -- \
		sh -c 'echo "$(cat) $AMQP_ATTEMPT $AMQP_ROUTING_KEY" >>runs; exit 3'
	soon finds old delay_queue_unserved
	says old "Messages are waiting in queue 'old.delay.1h' (2), which no worker serves. Start a worker with that delay, or return them now."
	run -0 queue info --url "$AMQP_URL" old
	[[ $output == *'or return them now, with the same connection options.'$'\n'*' rmq move old.delay.1h old'* ]]
	[[ $output == *'old.delay.1h: ready 2; count its errors, with the same connection options:'$'\n'* ]]
	run -0 queue info --url "$AMQP_URL" -J old
	[[ $output == *'or return them now."'* && $output != *'connection options'* ]]
	run -0 sh -c "$(suggested move old)"
	[ -z "$output" ]
	await_depth 60 2 old.sink
	[ "$(cat runs)" = $'1 2 old.new\n2 2 old.new' ]
	soon finds old ''
}

@test "the commands can be pasted from a terminal, whatever the queue's name" {
	export name="-a long name that's \$odd, has a \\ and would have to be wrapped on a terminal"
	fail_once "$name" 1 --delays 1h --retry-type classic
	await 60 suggested move "$name"
	on_terminal 'queue info -- "$name"' | tr -d '\r' | grep '^ *rmq ' >commands
	[ "$(sh -e commands)" = $'1\tno disk' ]
	await_depth 60 1 "$name"
}

@test "without a dead-letter exchange, workers move failed jobs and the broker drops rejected ones" {
	queue declare plain
	says plain 'dead letters  dropped (no dead-letter exchange)'
	send -q plain failed
	run -1 worker -q plain -c 1 --attempts 2 --delays 77s sh -c 'exit 65'
	send -q plain rejected
	run reject_one plain
	soon says plain 'dead letters  workers that count attempts move failed jobs to plain.dead' \
		'the broker drops messages that are rejected, expire or exceed a limit (no dead-letter exchange)'
	[ "$(depth plain)" = 0 ]
	[ "$(receive -q plain.dead --until-empty)" = failed ]
}
