# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A copy that cannot use a return exchange still survives its next dead-lettering, and reaches no other queue.
# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	if "${broker:?}" can ctl; then
		add_guest rmq-test-by_name '' '^amq\.default$' '^(work|order)'
	fi
}

teardown_file() { [ -z "${guest_url:-}" ] || delete_guest rmq-test-by_name; }

# The dead letters of $q reach $dlq only by $key.
setup() {
	need_control ctl
	cd "$BATS_TEST_TMPDIR" || return
	q=work$BATS_TEST_NUMBER
	dlq=$q.dlq key=order.$BATS_TEST_NUMBER
}

start() { # [OPTION...]
	exchange declare "$q.dlx" direct
	queue declare "$dlq"
	queue bind "$dlq" "$q.dlx" "$key"
	queue declare --dead-letter-exchange "$q.dlx" "$@" "$q"
	queue bind "$q" amq.direct "$key"
	send -e amq.direct -r "$key" hello
}

dies() {
	run -1 worker -q "$q" -c 1 -W 60 --exit-map 1=reject -- false
	[[ $output != *'routing key is now'* ]]
	queue wait -W 30 --messages 1 "$dlq"
}

by_name() { # COMMAND...
	AMQP_URL=$guest_url run -0 "$@"
	[[ ${#lines[@]} = 1 && $output == *"cannot keep routing key '$key'"* ]]
}

has_route() { # QUEUE KEY
	peer get-json "$1" >got
	[ "$(json 'it["routing_key"], "CC" in it["headers"], "BCC" in it["headers"]' got)" = "[\"$2\", false, false]" ]
}

returns_repeatedly() { # TYPE [OPTION...]
	start --queue-type "$@"
	for how in "--to-origin $dlq" "$dlq $q" "--to-origin $dlq"; do
		dies
		# shellcheck disable=SC2086
		by_name move $how
	done
	dies
	has_route "$dlq" "$q"
	[ "$(depth "$dlq")" = 0 ]
}

peek_often() { for _ in {1..13}; do receive -u "$guest_url" -q "$q" --peek; done; }

next_stage() {
	queue declare "$q.next"
	queue bind "$q.next" amq.direct "$q.next"
}

forwards_once() {
	peer republish "$q" amq.direct "$q.next"
	has_route "$q.next" "$q.next"
	[[ $(depth "$q") = 0 && $(depth "$q.next") = 0 ]]
}

shows_origin() { # QUEUE
	[ "$(receive -q "$1" --peek --filter "routing-key=$key" -F '%e %r')" = "amq.direct $key" ]
	[ "$(receive -q "$1" --peek --count-by routing-key)" = $'1\t'"$key" ]
}

warns_of_loss() { # REASON
	[[ ${lines[1]} == *"warning: a copy will be lost if its dead-letter exchange routes by key '"*"', which it cannot carry: $1" ]]
}

@test "a copy by name is dead-lettered again after each return to a classic queue" {
	returns_repeatedly classic
}

@test "a copy by name is dead-lettered again after each return to a quorum queue" {
	returns_repeatedly quorum
}

@test "a copy by name is dead-lettered again after each return to a queue that dead-letters at least once" {
	returns_repeatedly quorum --overflow reject-publish --arg x-dead-letter-strategy=at-least-once
}

@test "the warning names the loss of a copy that its consumer republishes" {
	start
	dies
	by_name move --to-origin "$dlq"
	[[ $output == *"a copy that they republish can be lost if its dead-letter exchange routes by key" ]]
}

@test "an expired message is returned and expires again, until a queue is named like its key" {
	start --message-ttl 0
	for _ in 1 2; do
		await_depth 30 1 "$dlq"
		by_name move -c 1 --to-origin "$dlq"
	done
	await_depth 30 1 "$dlq"
	queue declare "$key"
	run -65 move -u "$guest_url" --to-origin "$dlq"
	await_depth 30 1 "$dlq"
}

@test "a message is dead-lettered again after a restore or a replay that declares nothing" {
	start
	receive -q "$q" -c 1 -J >backup
	send -J --restore --declare=none -f backup
	receive -q "$q" -c 1 -J >backup
	by_name send -J -f backup
	dies
}

@test "a message is still dead-lettered after many peeks" {
	start --queue-type quorum
	peek_often
	dies
}

@test "a copy's dead letter can be restored or parked, and an administrator's return restores the key" {
	start
	queue declare "$q.parked"
	dies
	by_name move --to-origin "$dlq"
	dies
	[ "$(receive -q "$dlq" --peek -F %r)" = "$key" ]
	receive -q "$dlq" -c 1 -J >backup
	by_name send -J --restore -f backup
	by_name move --to-origin "$dlq"
	dies
	by_name move "$dlq" "$q.parked"
	by_name move "$q.parked" "$q"
	dies
	by_name move --to-origin "$dlq"
	dies
	move --to-origin "$dlq"
	has_route "$q" "$key"
}

@test "the dead letter of a moved copy dies again after a restore into another queue and a return" {
	start
	queue declare "$q.parked"
	queue declare --dead-letter-exchange "$q.dlx" "$q.other"
	by_name move "$q" "$q.other"
	for how in "--to-origin $q.parked" "$q.parked $q.other"; do
		q=$q.other dies
		by_name move --to-origin "$dlq"
		q=$q.other dies
		receive -q "$dlq" -c 1 -J >backup
		by_name send -J --restore -q "$q.parked" -f backup
		# shellcheck disable=SC2086
		by_name move $how
	done
	q=$q.other dies
}

@test "a consumer that forwards a moved, restored or peeked message with its properties makes one copy" {
	start --queue-type quorum
	next_stage
	receive -q "$q" --peek -J >backup
	dies
	by_name move --to-origin "$dlq"
	forwards_once
	by_name send -J --restore -f backup
	forwards_once
	send -e amq.direct -r "$key" hello
	peek_often
	forwards_once
}

@test "our own programs forward a copy once, also with the CC header of version 0.6.0" {
	start
	next_stage
	dies
	by_name move --to-origin "$dlq"
	publish_pika '' "$q" old '{"headers": {"CC": ["'"$key"'"], "x-origin-exchange": "amq.direct",
		"x-origin-routing-key": "'"$key"'", "x-origin-queue": "'"$q"'"}}'
	receive -q "$q" --peek -J >backup
	move -e amq.direct -r "$q.next" "$q"
	send -J -e amq.direct -r "$q.next" -f backup
	new_exchange='s/"exchange":""/"exchange":"amq.direct"/' new_key="s/\"routing_key\":\"$q/&.next/"
	sed "$new_exchange; $new_key" backup | send -J --replay
	sed "$new_key" backup | send -J --replay
	sed "$new_key" backup | send -J -e amq.direct
	for _ in {1..10}; do has_route "$q.next" "$q.next"; done
	run -67 send -J --replay < <(sed "$new_exchange" backup)
	[[ $(depth "$q") = 0 && $(depth "$q.next") = 0 ]]
}

@test "a replay of a copy or of its dead letter to an exchange is routed by the original key" {
	start
	dies
	by_name move --to-origin "$dlq"
	receive -q "$q" -c 1 -J >copy
	send -J -e amq.direct -f copy
	dies
	receive -q "$dlq" -c 1 -J >dead
	send -J --replay -f dead
	has_route "$dlq" "$q"
	send -J -e amq.direct -f dead
	receive -q "$q" -c 1 -J >copy
	by_name send -J --restore -f copy
	dies
}

@test "a copy by name comes back through a retry queue that dead-letters by key" {
	start
	dies
	by_name move --to-origin "$dlq"
	queue declare --message-ttl 0 --dead-letter-exchange amq.direct "$q.retry"
	queue bind "$q.retry" "$q.dlx" "$key"
	dies
	dies
	await_depth 30 2 "$dlq"
}

@test "filters and counts see the original key of a worker's dead letter, and of a moved message" {
	for key in "$key" "private.$key"; do
		q=$q.x
		worker --setup -q "$q" --delays 1s
		queue declare "$q.parked"
		queue bind "$q" amq.direct "$key"
		send -e amq.direct -r "$key" hello
		run -1 worker -u "$guest_url" -q "$q" --delays 1s -c 1 -W 60 -- sh -c 'exit 65'
		shows_origin "$q.dead"
		move -u "$guest_url" --filter "routing-key=$key" "$q.dead" "$q.parked"
		shows_origin "$q.parked"
		move --unset x-origin-keys -e '' -r "$q.dead" "$q.parked" # as version 0.5.0 stored it
		shows_origin "$q.dead"
	done
}

@test "a copy that its consumer has forwarded to a queue has that queue's name as its key" {
	start
	next_stage
	dies
	by_name move --to-origin "$dlq"
	peer republish "$q" '' "$q.next"
	[ "$(receive -q "$q.next" -c 1 -F %r)" = "$q.next" ]
}

@test "a copy by name carries an empty key" {
	key=
	start
	dies
	by_name move --to-origin "$dlq"
	dies
}

@test "a queue that is named like the key gets nothing, and the warning names the loss" {
	start
	queue declare "$key"
	dies
	run -0 move -u "$guest_url" --to-origin "$dlq"
	warns_of_loss "a queue of that name would get the message too"
	has_route "$q" "$q"
	[ "$(depth "$key")" = 0 ]
}

@test "a key is left out if the broker denies its lookup" {
	key=private.$key
	start
	dies
	run queue stat -u "$guest_url" "$key"
	[ "$status" = 77 ] || skip "this broker lets anybody look up a queue"
	run -0 move -u "$guest_url" --to-origin "$dlq"
	warns_of_loss "the user lacks permission to check that no queue has that name"
	has_route "$q" "$q"
}

@test "a key is left out if there is no channel for its lookup" {
	start
	dies
	run -0 move -u "$guest_url?channel_max=1" --to-origin "$dlq"
	warns_of_loss "the broker cannot be asked whether a queue has that name"
	has_route "$q" "$q"
}

@test "small and large copies keep their bodies and order, and all die again" {
	start
	queue declare --message-ttl 0 --dead-letter-exchange "$q.dlx" "$q.other"
	seq 1500 | awk '{ printf "%0*d\n", $1 % 100 ? $1 : 5000, $1 }' >sent
	send -l -e amq.direct -r "$key" -f sent
	by_name move "$q" "$q.other"
	receive -q "$dlq" -c 1501 -W 60 | cmp - <(echo hello; cat sent)
}
