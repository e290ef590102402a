#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Bindings with the empty routing key, which AMQP replaces with the queue's name if that is left empty too.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

# Each message is sent once, so that the repeated binding of an idle consumer cannot make up for the first.
@test "a listener gets the messages of the empty key, and of the keys beside it" {
	spawn r receive_logs_direct --chat=always -c 3 before '' after
	await_log 'Waiting for logs' r.out
	for key in before '' after; do send -e direct_logs -r "$key" one; done
	expect_status 0 r
}

@test "receive -e gets the messages of the empty key" {
	spawn r receive --chat=always -e amq.direct -r '' -c 1
	await_log Waiting r.out
	send -e amq.direct -r '' one
	expect_status 0 r
}

@test "a worker gets the messages of the empty key, also after a lost connection" {
	spawn w worker --notify-fd 9 -e amq.direct -r '' awk 1 9>ready
	await 10 test -s ready
	send -e amq.direct -r '' one
	await_log one w.out
	need_control ctl
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log reconnected w.err
	send -e amq.direct -r '' two
	await_log two w.out
}

@test "expect gets the messages of the empty key" {
	expect -e amq.direct -r '' -W 60 -- send -e amq.direct -r '' one
}

@test "a named queue is bound and unbound with it" {
	exchange declare named direct
	queue declare named
	queue bind named named ''
	send -e named -r '' one
	queue unbind named named ''
	run -67 send -e named -r '' two
}
