# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move: its lines, its totals and its status agree with each other and with the queues.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy
# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_account_$BATS_TEST_NUMBER
	t=$q.target full=$q.full
	queue declare --queue-type classic "$q"
	queue declare --queue-type classic "$t"
	queue declare --queue-type classic --max-length 0 --overflow reject-publish "$full"
}

bodies() { receive -q "$1" --until-empty; }

# Publishes the numbers from FIRST to LAST, each with the header "to".
addressed() { seq "$3" "$4" | send -l -q "$1" -H "to=$2"; } # QUEUE TO FIRST LAST

@test "a message that waits for a full queue is the only one that stays, however many pass it" {
	addressed "$q" "$t" 1 20
	addressed "$q" "$full" 21 21
	addressed "$q" "$t" 22 151
	run -75 move --retry-time 2 --routing-key-from to "$q"
	[ "$(bodies "$q")" = 21 ]
	bodies "$t" | cmp - <(seq 151 | grep -vx 21)
}

@test "unmatched messages that are redelivered after a lost connection count once" {
	seq 5 | send -l -q "$q"
	send -q "$q" -H k=a poison
	spawn_proxy --poison poison
	run -0 move -v -u "$through$past$vhost" --target-url "$AMQP_URL" --filter k=a "$q" "$t"
	[[ $output == *INTERNAL_ERROR* ]]
	[[ ${lines[-1]} == 'move: moved=1 '*' unmatched=5 '* ]]
}

@test "a message that a filter selects only after a later one is not unmatched" {
	printf '%s\n' '{"order_id":1}' '{"order_id":2}' '{"order":1}' | send -l -q "$q"
	run -0 move --dry-run -v --discard --filter '!.order' "$q"
	[ "${lines[-1]}" = 'move: would-move=2 unmatched=1 without-origin=0' ]
}

@test "--until-done gives 1 if a moved message comes back, and nothing else is left" {
	send -q "$q" x
	run -1 move --until-done -e '' -r "$q" "$q"
	[[ $output == *'move: not done: the run may have left out messages'* ]]
}
