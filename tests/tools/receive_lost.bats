# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Messages that a receiver has read ahead of a stalled reader when its connection ends.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	key=lost_$BATS_TEST_NUMBER
}

publish() { send -e amq.direct -r "$key" "$@"; } # ARG...

# The reader copies the output to "got" once the file "go" exists. The lines of "sent" follow one short message.
stall_receiver() { # COUNT SIZE ARG...
	local i
	mkfifo fifo
	spawn reader sh -c 'exec <fifo; until [ -e go ]; do sleep 0.1; done; exec cat >got'
	spawn recv bash -c 'exec receive "$@" >fifo' - --url "$through$past$vhost" -F '%s\n' "${@:3}"
	for ((i = 1; i <= $1; i++)); do printf '%0*d\n' "$2" "$i"; done >sent
	await 10 publish first 2>/dev/null
	publish -l <sent
}

expect_printed() { # FILE
	touch go
	expect_status 0 recv
	expect_status 0 reader
	tail -n +2 got | cmp - "$1"
}

@test "a temporary queue's whole messages are printed, and not acknowledged on the next connection" {
	spawn_proxy --reset cut-here
	stall_receiver 20 25000 -e amq.direct -r "$key" -c 23
	publish cut-here
	await_log reconnected recv.err
	publish second
	touch go
	await_log second got
	publish third
	expect_printed <(cat sent && printf 'second\nthird\n')
	[ "$(wc -l <recv.err)" -eq 2 ]
}

# bats test_tags=slow
@test "the messages of a lost connection are printed only up to --count" {
	spawn_proxy --reset cut-here
	stall_receiver 10 25000 -e amq.direct -r "$key" -c 9 --filter "routing-key=$key"
	publish cut-here
	sleep 3 # nothing shows that a stopping receiver has noticed the loss
	expect_printed <(head -n 8 sent)
}

# bats test_tags=slow
@test "a backlog that is too large for the output waits for the reader, without using the processor" {
	spawn_proxy --reset cut-here
	stall_receiver 12 1000000 -e amq.direct -r "$key" -c 14 --heartbeat 2
	publish cut-here
	await_log 'warning: the connection has ended; the reconnect waits until its messages are printed' recv.err
	sleep 5 # past the heartbeat timeout
	await 10 sleeps "$recv_pid"
	touch go
	await_log reconnected recv.err
	publish last
	expect_printed <(cat sent && echo last)
	[ "$(grep -c 'the reconnect waits' recv.err)" -eq 1 ]
}

# bats test_tags=slow
@test "the messages are printed if the connection falls silent" {
	need_steady_broker
	spawn_proxy
	stall_receiver 20 25000 -e amq.direct -r "$key" -c 22 --heartbeat 2
	sleep 4 # past the start of reading ahead
	pause_proxy
	await_log reconnected recv.err
	grep -q 'no data or heartbeat' recv.err
	publish last
	expect_printed <(cat sent && echo last)
}

@test "with --no-ack, the messages of a named queue are printed too" {
	queue declare "$key"
	queue bind "$key" amq.direct "$key"
	spawn_proxy --reset cut-here
	stall_receiver 12 25000 -q "$key" --no-ack
	publish cut-here
	await_log reconnected recv.err
	kill "$recv_pid"
	expect_printed sent
}
