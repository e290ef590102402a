# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# send -J --restore: a backup returns to its queue and to no other.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_restore_$BATS_TEST_NUMBER
	export XDG_STATE_HOME=$PWD/state
}

# Three messages reach two queues; those of $q.mail end up in the file "backup".
back_up() {
	peer exchange "$q" fanout '{"durable": true}'
	for name in bill mail; do
		queue declare "$q.$name"
		queue bind "$q.$name" "$q"
	done
	seq 3 | send -l -e "$q" -r order.new
	receive -q "$q.mail" --until-empty -J >backup
}

# bats test_tags=slow
@test "only the source queue is refilled, and the origin survives a second round" {
	back_up
	run -0 send -J --restore -f backup
	[ -z "$output" ]
	receive -q "$q.mail" --until-empty -J >again
	send -J --restore -f again
	[ "$(depth "$q.bill")" = 3 ]
	run -0 receive -q "$q.mail" --until-empty -F '%s %{x-origin-exchange} %{x-origin-routing-key}\n'
	[ "$output" = "$(printf "%s $q order.new\n" 1 2 3)" ]
}

@test "a queue's dump needs --restore or --replay, unless it has a new destination or is a listener's" {
	back_up
	run -65 send -J -f backup
	[[ ${lines[0]} == "send: cannot send line 1 "*": it was taken from queue '$q.mail', and other queues may get it again; --restore sends it to that queue only, and --replay to its exchange" ]]
	[ "$(depth "$q.bill") $(depth "$q.mail")" = '3 0' ]
	run -0 send -J --replay -f backup
	[ -z "$output" ]
	[ "$(depth "$q.bill") $(depth "$q.mail")" = '6 3' ]
	run -0 send -J -q "$q.mail" -f backup
	[ -z "$output" ]
	run -0 send -J -e "$q" -f backup
	[ -z "$output" ]
	run -0 send -J < <(sed "s/$q.mail/amq.gen-x/" backup)
	[ -z "$output" ]
}

@test "a refused dump from a pipe is saved, and its advice restores it" {
	back_up
	run -65 send -J < <(cat backup)
	[[ $output =~ 'add --restore or --replay to the command, and then repeat the command without its pipe, and add: '([^$'\n']*) ]]
	eval send -J --restore "${BASH_REMATCH[1]}"
	[ "$(depth "$q.bill") $(depth "$q.mail")" = '3 3' ]
}

@test "a restore creates no retry queue, and after worker --setup its job returns" {
	advice="; to create a retry queue, run worker --setup with the workers' options"
	echo "{\"queue\":\"$q.retry.100ms\",\"payload\":\"job\"}" >dump
	for options in '--restore' "--restore -q $q.retry.100ms" "-q $q.retry.100ms" "--restore -q $q.delay.1h"; do
		# shellcheck disable=SC2086 # several words
		run -67 send -J $options -f dump
		[[ ${lines[0]} == *"$advice" ]]
	done
	worker --setup -q "$q" --hold 0 --delays 100ms
	send -J --restore -q "$q.retry.100ms" -f dump
	[ "$(receive -q "$q" -c 1 -W 60)" = job ]
}

@test "a restore creates no delay queue, but a queue whose name only resembles one" {
	echo '{"payload":"job"}' >dump
	run -67 send -J --restore -q "rmq-delay.queue.$q" -f dump
	[[ ${lines[0]} == *"; only --delay and --at create a delay queue, so name the messages' destination with -q" ]]
	for name in "$q" "$q.retry" "$q.retry.5" "$q.retry.later" "$q.5s" "$q.dead"; do
		send -J --restore -q "$name" -f dump
	done
}

@test "a missing queue is 67, and --queue chooses another" {
	back_up
	queue delete --force "$q.mail"
	run -67 send -J --restore -f backup
	send -J --restore -q "$q.new" -f backup
	[ "$(get_pika "$q.new" 3)" = "$(seq 3)" ]
	[ "$(depth "$q.bill")" = 3 ]
}

@test "CC and another user's id are kept as headers only" {
	queue declare "$q"
	queue declare "$q.cc"
	printf '{"queue":"%s","exchange":"","routing_key":"%s","payload":"x","properties":%s}\n' "$q" "$q" \
		"{\"user_id\":\"alice\",\"headers\":{\"CC\":[\"$q.cc\"]}}" | send -J --restore
	[ "$(depth "$q.cc")" = 0 ]
	run -0 peer get-json "$q"
	[[ $output == *"\"x-origin-cc\": [\"$q.cc\"]"*'"x-origin-user-id": "alice"'* ]]
}

@test "a restored message is not dropped as a dead-letter cycle" {
	queue declare "$q.dead"
	queue declare --dead-letter-exchange= --dead-letter-routing-key="$q.dead" "$q"
	queue declare --message-ttl=0 --dead-letter-exchange= --dead-letter-routing-key="$q" "$q.wait"
	send -q "$q" --expiration 0 x
	receive -q "$q.dead" -c 1 -W 30 -J >backup
	send -J --restore -q "$q.wait" -f backup
	[ "$(get_pika "$q")" = x ]
}

@test "what cannot be restored is refused" {
	run -64 send --restore x
	[[ $output == *'--restore needs --json'* ]]
	run -64 send --replay x
	[[ $output == *'--replay needs --json'* ]]
	run -64 send -J --restore --replay </dev/null
	[[ $output == *'--restore cannot be combined with --replay'* ]]
	run -64 send -J --restore -e x </dev/null
	[[ $output == *'--restore cannot be combined with --exchange or --routing-key'* ]]
	run -65 send -J --restore <<<'{"exchange":"amq.topic","payload":"x"}'
	[[ $output == *'it does not name the queue that it came from (use --queue)'* ]]
}

# A message expires in $q. The file "dump" gets its dead letter as rabbitmqadmin prints it, without a queue.
dump_dead_letter() {
	queue declare "$q.dlq"
	queue declare --dead-letter-exchange= --dead-letter-routing-key="$q.dlq" "$q"
	queue bind "$q" amq.direct "$q.key"
	send -e amq.direct -r "$q.key" --expiration 0 x
	receive -q "$q.dlq" -c 1 -W 30 -J >backup
	jq -s 'map({exchange, routing_key, properties, payload, payload_encoding: "string"})' backup >dump
}

@test "the undo of a discard keeps each header of a dead letter, and a later death replaces them" {
	dump_dead_letter
	jq -c '.properties.headers += {"x-last-death-queue": "first", "x-last-death-reason": "rejected"}' backup >saved
	send -J --restore -f saved
	move --discard=discarded "$q.dlq"
	send -J --restore -f discarded
	receive -q "$q.dlq" -c 1 -W 30 -J >restored
	deaths() { jq -S '.properties.headers | with_entries(select(.key | test("death")))' "$1"; }
	diff <(deaths saved) <(deaths restored)
	jq -c --arg q "$q" '.queue = $q' saved | send -J --restore --expiration 0
	[ "$(receive -q "$q.dlq" -c 1 -W 30 -F '%{x-last-death-queue} %{x-last-death-reason}')" = "$q expired" ]
}

@test "a dump that names no queue keeps its origin" {
	dump_dead_letter
	run -0 send -J --restore -q "$q.dlq" -f dump
	[ -z "$output" ]
	move --to-origin "$q.dlq"
	run -0 peer get-json "$q"
	[[ $output == *"\"routing_key\": \"$q.key\""* && $output != *death* ]]
}

# bats test_tags=slow
@test "the origin survives restores into other queues" {
	dump_dead_letter
	send -J --restore -q "$q.second" -f backup
	receive -q "$q.second" -c 1 -W 30 -J | send -J --restore -q "$q.third"
	move --to-origin=exchange "$q.third"
	[ "$(receive -q "$q" -c 1 -W 30 -J | jq -r '.exchange + " " + .routing_key')" = "amq.direct $q.key" ]
}

# bats test_tags=slow
@test "a kept origin makes no dead-letter cycle, and yields to a later death" {
	dump_dead_letter
	queue declare --message-ttl=0 --dead-letter-exchange= --dead-letter-routing-key="$q" "$q.wait"
	send -J --restore -q "$q.wait" -f dump
	[ "$(get_pika "$q")" = x ]
	queue declare --dead-letter-exchange= --dead-letter-routing-key="$q.dlq" "$q.other"
	send -J --restore -q "$q.other" --expiration 0 -f dump
	await_depth 30 1 "$q.dlq"
	move --to-origin "$q.dlq"
	[ "$(get_pika "$q.other")" = x ]
}
