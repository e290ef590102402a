# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What is put back into a queue keeps its routing key, and reaches no other queue.
# shellcheck disable=SC2016 # code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# $q and $q.other get the key $key from the exchange $q.x; the dead letters of $q reach $dlq only by that key.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=original_key_$BATS_TEST_NUMBER
	dlq=$q.dlq key=order.$BATS_TEST_NUMBER
	exchange declare "$q.x" topic
	exchange declare "$q.dlx" topic
	queue declare "$q.other"
	queue bind "$q.other" "$q.x" 'order.#'
	queue declare "$dlq"
	queue bind "$dlq" "$q.dlx" 'order.#'
}

start() { # [OPTION...]
	queue declare --dead-letter-exchange "$q.dlx" "$@" "$q"
	queue bind "$q" "$q.x" 'order.#'
	send -e "$q.x" -r "$key" hello
}

reject() { # [QUEUE]
	run -1 worker -q "${1:-$q}" -c 1 -W 60 --exit-map 1=reject -- false
}

dies() {
	reject
	await_depth 30 1 "$dlq"
}

has_key() { # QUEUE KEY
	peer get-json "$1" >got
	[ "$(json 'it["routing_key"], "BCC" in it.get("headers", {})' got)" = "[\"$2\", false]" ]
}

@test "a returned message is dead-lettered again, by --to-origin and by name" {
	start --queue-type quorum
	for how in "--to-origin $dlq" "$dlq $q" "--to-origin $dlq"; do
		dies
		# shellcheck disable=SC2086
		run -0 move $how
		[ -z "$output" ]
	done
	[ "$(depth "$q.other")" = 1 ]
	has_key "$q" "$key"
	[ "$(json 'it["headers"]["x-origin-exchange"]' got)" = "\"$q.x\"" ]
}

@test "a key that dead-lettering replaced is restored" {
	start --dead-letter-routing-key order.dead
	dies
	move "$dlq" "$q"
	has_key "$q" "$key"
}

@test "parked and moved back, backed up and restored, or replayed" {
	start
	queue declare "$q.parked"
	move "$q" "$q.parked"
	move "$q.parked" "$q"
	receive -q "$q" -c 1 -J | cat >backup
	send -J --restore -f backup
	receive -q "$q" -c 1 -J >again
	run -0 send -J -f again
	[ -z "$output" ]
	[ "$(receive -q "$q" --peek -F '%e %r')" = "$q.x $key" ]
	dies
	[ "$(depth "$q.other")" = 1 ]
}

@test "a queue that is named like the key gets nothing; one warning" {
	start
	send -e "$q.x" -r "$key" second
	queue declare "$key"
	queue declare "$q.parked"
	run -0 move "$q" "$q.parked"
	[ "$output" = "move: warning: cannot keep routing key '$key': a queue of that name would get the message too; consumers and dead-letter exchanges will see the queue's name as the key" ]
	[ "$(depth "$key")" = 0 ]
	has_key "$q.parked" "$q.parked"
	queue delete "$key"
	move "$q.parked" "$q"
	has_key "$q" "$key"
}

@test "many keys keep their order, and nothing is sent twice" {
	queue declare "$q"
	queue declare "$q.parked"
	queue bind "$q" "$q.x" '#'
	seq 600 | awk '{ printf "{\"routing_key\":\"k%d\",\"payload\":\"%d\"}\n", $1 % 40, $1 }' | send -J -e "$q.x"
	move -p 25 "$q" "$q.parked"
	receive -q "$q.parked" --until-empty -J >all
	sed 's/.*"routing_key":"\([^"]*\)".*"payload":"\([^"]*\)".*/\1 \2/' all |
		cmp - <(seq 600 | awk '{ print "k" $1 % 40, $1 }')
}

@test "of two equal dead letters, the one whose queue is gone stays" {
	start
	queue declare --dead-letter-exchange "$q.dlx" "$q.gone"
	queue bind "$q.gone" "$q.x" 'order.#'
	queue purge "$q"
	send -e "$q.x" -r "$key" hello
	dies
	reject "$q.gone"
	await_depth 30 2 "$dlq"
	queue delete "$q.gone"
	run -67 move --to-origin "$dlq"
	[ "$(depth "$q")" = 1 ]
	run -0 move --dry-run --to-origin "$dlq"
	[ "$output" = "5 bytes to queue '$q.gone'" ]
}

@test "a protective copy keeps the key" {
	start --queue-type quorum
	receive -q "$q" --peek --delivery-limit 0
	run -0 receive -q "$q" --peek --delivery-limit 0 -F '%{x-origin-routing-key}'
	[[ $output == *"$key"* ]] || skip "this broker does not count what a peek requeues"
	has_key "$q" "$key"
}

@test "a worker's classic retry and its dead letter keep the key" {
	options=(-q "$q" --retry-type classic --delays 100ms --hold 0 --attempts 2)
	start
	worker --setup "${options[@]}"
	run -1 worker "${options[@]}" -c 2 -W 60 --exit-map 2=reject -- sh -c 'exit $AMQP_ATTEMPT'
	await_depth 30 1 "$dlq"
	move --to-origin "$dlq"
	run -1 worker "${options[@]}" -c 1 -W 60 -- sh -c 'exit 65'
	has_key "$q.dead" "$key"
}

@test "a worker warns when it rejects a message whose key a retry queue has replaced" {
	options=(-q "$q" --retry-type quorum --delays 100ms --hold 0 --attempts 2)
	start
	worker --setup "${options[@]}"
	run -1 worker "${options[@]}" -c 2 -W 60 --exit-map 2=reject -- sh -c 'exit $AMQP_ATTEMPT'
	[[ $output == *"warning: rejecting a retried message, whose routing key is now '$q' instead of '$key'; if the dead-letter exchange routes by key, use --retry-type=classic"* ]]
}

@test "a restored dead-letter queue works with --to-origin" {
	start --dead-letter-routing-key order.dead
	dies
	move --discard=backup "$dlq"
	send -J --restore -f backup
	move --to-origin "$dlq"
	has_key "$q" "$key"
}

@test "--to-origin does not return a message to a retry queue" {
	queue declare --message-ttl 0 --dead-letter-exchange "$q.dlx" "$q.retry"
	queue bind "$q.retry" "$q.x" 'order.#'
	send -e "$q.x" -r "$key" hello
	await_depth 30 1 "$dlq"
	run -65 move --to-origin "$dlq"
	[[ $output == *"the only origin is '$q.retry', which looks like a retry queue; name the target queue instead of --to-origin"* ]]
	[ "$(depth "$dlq")" = 1 ]
}

@test "--to-origin does not return a message to where it would expire without its key" {
	start --message-ttl 0
	queue declare "$key"
	await_depth 30 1 "$dlq"
	run -65 move --to-origin "$dlq"
	[[ $output == *"its routing key cannot be kept"*"it would be lost if it expired again, so use --to-origin=exchange, or name the target queue"* ]]
	[ "$(depth "$dlq")" = 1 ]
	[ "$(depth "$key")" = 0 ]
}
