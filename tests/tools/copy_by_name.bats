# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A copy that cannot use a return exchange still survives its next dead-lettering, and reaches no other queue.
# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	if "${broker:?}" can ctl; then
		add_guest by_name '' '^amq\.default$' '^(work|order)'
	fi
}

teardown_file() { [ -z "${guest_url:-}" ] || delete_guest by_name; }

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

has_route() { # QUEUE KEY CC
	peer get-json "$1" >got
	[ "$(json 'it["routing_key"], it["headers"].get("CC")' got)" = "[\"$2\", $3]" ]
}

returns_repeatedly() { # TYPE
	start --queue-type "$1"
	for how in "--to-origin $dlq" "$dlq $q" "--to-origin $dlq"; do
		dies
		# shellcheck disable=SC2086
		by_name move $how
	done
	peer republish "$q"
	dies
	has_route "$dlq" "$q" "[\"$key\"]"
	[ "$(depth "$dlq")" = 0 ]
}

warns_of_loss() { # REASON
	[[ ${lines[1]} == *"warning: a copy will be lost if its dead-letter exchange routes by key '"*"', which it cannot carry: $1" ]]
}

@test "it dies again after each return to a classic queue, and after its consumer republished it" {
	returns_repeatedly classic
}

@test "it dies again after each return to a quorum queue, and after its consumer republished it" {
	returns_repeatedly quorum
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

@test "it dies again after a restore or a replay that declares nothing" {
	start
	receive -q "$q" -c 1 -J >backup
	send -J --restore --declare=none -f backup
	receive -q "$q" -c 1 -J >backup
	by_name send -J -f backup
	dies
}

@test "it dies again after many peeks" {
	start --queue-type quorum
	for _ in {1..13}; do
		receive -u "$guest_url" -q "$q" --peek
	done
	dies
}

@test "its dead letter can be restored or parked, and an administrator's return restores the key" {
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
	has_route "$q" "$key" null
}

@test "our own programs forward it without its CC header" {
	start
	queue declare "$q.next"
	queue bind "$q.next" amq.direct "$q.next"
	dies
	by_name move --to-origin "$dlq"
	receive -q "$q" --peek -J | send -J -e amq.direct -r "$q.next"
	move -e amq.direct -r "$q.next" "$q"
	has_route "$q.next" "$q.next" null
	has_route "$q.next" "$q.next" null
	[ "$(depth "$q")" = 0 ]
}

@test "an empty key is carried too" {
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
	has_route "$q" "$q" null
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
	has_route "$q" "$q" null
}

@test "a key is left out if there is no channel for its lookup" {
	start
	dies
	run -0 move -u "$guest_url?channel_max=1" --to-origin "$dlq"
	warns_of_loss "the broker cannot be asked whether a queue has that name"
	has_route "$q" "$q" null
}

@test "small and large copies keep their bodies and order, and all die again" {
	start
	queue declare --message-ttl 0 --dead-letter-exchange "$q.dlx" "$q.other"
	seq 1500 | awk '{ printf "%0*d\n", $1 % 100 ? $1 : 5000, $1 }' >sent
	send -l -e amq.direct -r "$key" -f sent
	by_name move "$q" "$q.other"
	receive -q "$dlq" -c 1501 -W 60 | cmp - <(echo hello; cat sent)
}
