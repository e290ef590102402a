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

# bats test_tags=slow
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

@test "a queue that is named like the key gets nothing" {
	start --message-ttl 0
	queue declare "$key"
	await_depth 30 1 "$dlq"
	run -0 move -c 1 --to-origin "$dlq"
	[ -z "$output" ]
	has_key "$dlq" "$key"
	[ "$(json 'it["headers"]["x-death"][0]["exchange"]' got)" = "\"$q.rmq-return\"" ]
	[ "$(depth "$key")" = 0 ]
}

# bats test_tags=slow
@test "distinct keys keep their order, and cost no requests" {
	queue declare "$q"
	queue declare "$q.parked"
	queue bind "$q" "$q.x" '#'
	seq 1000 | awk '{ printf "{\"routing_key\":\"k%d\",\"payload\":\"%d\"}\n", $1, $1 }' | send -J -e "$q.x"
	move "$q" "$q.parked"
	receive -q "$q.parked" --until-empty -J >backup
	spawn_turns
	send -u "${url:?}" -J --restore -q "$q" -f backup
	[ "$(wc -l <turns.out)" -lt 200 ]
	receive -q "$q" --until-empty -J >all
	sed 's/.*"routing_key":"\([^"]*\)".*"payload":"\([^"]*\)".*/\1 \2/' all |
		cmp - <(seq 1000 | awk '{ print "k" $1, $1 }')
}

# bats test_tags=slow
@test "of two equal dead letters, the one whose queue is gone stays" {
	start
	queue declare --dead-letter-exchange "$q.dlx" "$q.gone"
	queue bind "$q.gone" "$q.x" 'order.#'
	queue purge "$q"
	send -e "$q.x" -r "$key" hello
	dies
	reject "$q.gone"
	await_depth 30 2 "$dlq"
	queue delete --force "$q.gone"
	run -67 move --to-origin "$dlq"
	[ "$(depth "$q")" = 1 ]
	run -0 move --dry-run --to-origin "$dlq"
	[[ $output == "5 bytes to queue '$q.gone' (id "*')' ]]
	run -1 peer exchange "$q.gone.rmq-return" fanout '{"passive": true}'
}

# bats test_tags=oldbroker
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

# bats test_tags=slow
@test "a consumer that republishes a copy gets it again, and no other queue does" {
	start --queue-type quorum
	for how in origin restore peek; do
		case $how in
		origin) dies; move --to-origin "$dlq" ;;
		restore) receive -q "$q" -c 1 -J >backup; send -J --restore -f backup ;;
		peek) receive -q "$q" --peek --delivery-limit 0; receive -q "$q" --peek --delivery-limit 0 ;;
		esac
		peer republish "$q"
		has_key "$q" "$key"
		queue purge "$q.other"
		send -e "$q.x" -r "$key" hello
		[ "$(depth "$q.other")" = 1 ]
	done
}

# bats test_tags=slow
@test "a shovel whose destination lacks the return exchange keeps the copy" {
	start
	dies
	move --to-origin "$dlq"
	exchange delete "$q.rmq-return"
	run -1 peer republish "$q"
	has_key "$q" "$key"
}

@test "the return exchange is durable, and vanishes with its queue" {
	start
	dies
	move --to-origin "$dlq"
	peer exchange "$q.rmq-return" fanout '{"passive": true}'
	peer exchange "$q.rmq-return" fanout '{"durable": true, "auto_delete": true}'
	queue delete --force "$q"
	run -1 peer exchange "$q.rmq-return" fanout '{"passive": true}'
}

@test "a message of the default exchange goes by name, and needs no exchange" {
	queue bind "$dlq" "$q.dlx" "$q"
	queue declare --dead-letter-exchange "$q.dlx" "$q"
	send -q "$q" hello
	dies
	move --to-origin "$dlq"
	move "$q" "$q.other"
	receive -q "$q.other" -c 1 -J | send -J --restore -q "$q"
	has_key "$q" "$q"
	run -1 peer exchange "$q.rmq-return" fanout '{"passive": true}'
	run -1 peer exchange "$q.other.rmq-return" fanout '{"passive": true}'
}

# bats test_tags=slow
@test "a returned message is not dead-lettered by its queue's name" {
	queue declare "$q.by-name"
	queue bind "$q.by-name" "$q.dlx" "$q"
	start
	for how in "--to-origin $dlq" "$dlq $q" "--to-origin $dlq"; do
		dies
		# shellcheck disable=SC2086
		move $how
	done
	dies
	[ "$(depth "$q.by-name")" = 0 ]
}

# The dead letters of $u reach $dlq only by that queue's name.
start_elsewhere() {
	u=$q.u
	start
	exchange declare "$u.dlx" direct
	queue bind "$dlq" "$u.dlx" "$u"
	queue declare --dead-letter-exchange "$u.dlx" "$u"
	move "$q" "$u"
}

# bats test_tags=slow
@test "a moved message is dead-lettered by the name of its new queue, each time" {
	start_elsewhere
	for how in direct restored direct; do
		reject "$u"
		await_depth 30 1 "$dlq"
		if [ $how = restored ]; then
			receive -q "$dlq" -c 1 -J >backup
			send -J --restore -f backup
		fi
		move --to-origin "$dlq"
	done
	reject "$u"
	has_key "$dlq" "$key"
}

# bats test_tags=slow
@test "a worker's dead letter returns to the queue that it was moved into" {
	start_elsewhere
	options=(-q "$u" --retry-type classic --delays 100ms --attempts 2)
	worker --setup "${options[@]}"
	for where in queue exchange; do
		run -1 worker "${options[@]}" -c 1 -W 60 -- sh -c 'echo $AMQP_EXCHANGE $AMQP_ROUTING_KEY >seen; exit 65'
		[ "$(<seen)" = "$q.x $key" ]
		run -0 move --to-origin=$where "$u.dead"
		[ "$(depth "$u") $(depth "$q")" = "1 0" ]
	done
	reject "$u"
	has_key "$dlq" "$key"
}

# bats test_tags=slow
@test "a message that arrived by CC is dead-lettered again" {
	start
	queue purge "$q"
	for route in "$q.x order.cc" " $q"; do
		publish_pika "${route% *}" unbound hello '{"headers": {"CC": ["'"${route#* }"'"]}}'
		queue purge "$q.other"
		for how in "--to-origin $dlq" "$dlq $q"; do
			dies
			# shellcheck disable=SC2086
			move $how
		done
		receive -q "$q" -c 1 -J >backup
		send -J --restore -f backup
		dies
		has_key "$dlq" unbound
		[ "$(depth "$q.other")" = 0 ]
		queue bind "$dlq" "$q.dlx" "$q" # for the second route only
	done
}

# bats test_tags=slow
@test "a copy of 0.4.0 is returned, restored and replayed through the return exchange" {
	start
	queue purge "$q"
	old_copy() {
		publish_pika "" "$key" hello '{"headers": {"BCC": ["'"$q"'"], "x-origin-exchange": "'"$q.x"'",
		    "x-origin-routing-key": "'"$key"'", "x-origin-queue": "'"$q"'"}}'
	}
	is_new_copy() {
		[ "$(receive -q "$q" --peek -F '%e %r')" = "$q.x $key" ]
		has_key "$q" "$key"
		[ "$(json 'it["exchange"]' got)" = "\"$q.rmq-return\"" ]
	}
	old_copy
	dies
	move --to-origin "$dlq"
	is_new_copy
	old_copy
	receive -q "$q" -c 1 -J >backup
	send -J --restore -f backup
	is_new_copy
	send -J -f backup
	is_new_copy
}

# bats test_tags=slow
@test "a copy is replayed where its return exchange is missing, and -r still names a queue" {
	start
	dies
	move --to-origin "$dlq"
	receive -q "$q" -c 1 -J >backup
	exchange delete "$q.rmq-return"
	run -0 send -J -f backup
	[ -z "$output" ]
	has_key "$q" "$key"
	send -J -r "$dlq" -f backup
	has_key "$dlq" "$dlq"
}
