# SPDX-License-Identifier: MIT
# A message that cannot be moved stays alone, also if a classic queue's backlog is long enough for a subscription.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	q=move_backlog_$BATS_TEST_NUMBER.dead t=move_backlog_$BATS_TEST_NUMBER
	queue declare --queue-type classic "$q"
	queue declare "$t"
}

add_backlog() { seq 5000 | send -q "$q" -l --transient "$@"; } # SEND-OPTION...

leaves_only_the_first() { # STATUS MOVE-ARG...
	run "-$1" move "${@:2}"
	[[ $output == *"cannot move 1 message of queue '$q'"* ]]
	[ "$(depth "$t")" -eq 5000 ]
	await_depth 30 1 "$q"
}

@test "the backlog behind a message without the routing field is moved" {
	send -q "$q" first
	add_backlog -H "to=$t"
	leaves_only_the_first 65 --routing-key-from to "$q"
}

# bats test_tags=slow
@test "the backlog behind a message without an origin is moved" {
	send -q "$q" first
	add_backlog -H "x-origin-queue=$t" -H x-origin-exchange= -H "x-origin-routing-key=$t"
	leaves_only_the_first 65 --to-origin "$q"
}

# bats test_tags=slow
@test "the backlog behind an unroutable message is moved" {
	send -q "$q" -H to=absent first
	add_backlog -H "to=$t"
	leaves_only_the_first 67 --routing-key-from to "$q"
}

# bats test_tags=slow
@test "the backlog behind a message for a missing exchange is moved" {
	queue bind "$t" amq.direct "$t"
	send -q "$q" -H to=absent first
	add_backlog -H to=amq.direct
	leaves_only_the_first 67 --exchange-from to -r "$t" "$q"
}

# bats test_tags=slow
@test "the backlog behind a message whose routing key is too long is moved" {
	send -q "$q" -H "to=$(printf %0300d 0)" first
	add_backlog -H "to=$t"
	leaves_only_the_first 65 --routing-key-from to "$q"
}
