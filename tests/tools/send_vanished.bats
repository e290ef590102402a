# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A sender reconnects, and its queue is gone.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_control ctl vhosts
	cd "$BATS_TEST_TMPDIR" || return
	q=vanished$BATS_TEST_NUMBER
}

disconnect() { "$broker" ctl close_all_connections -p "$VHOST" 'closed by a test'; }

# The action runs between the third line and the fourth. With a window of 1, a line that has arrived proves that the
# sender has the confirms of all earlier ones.
send_around() { # ACTION SENDER...
	{
		seq 3
		await 60 holds 3 "$q"
		eval "$1" >&2
		echo 4
	} | "${@:2}" -q "$q" -l --window 1 2>err
}

warned() { # QUEUE COUNT-PATTERN FILE
	grep -q "warning: queue '$1' had vanished, and is created again: $2 had been confirmed, and any that it still held are lost$" "$3"
}

@test "a sender warns of a vanished queue without a terminal, and counts its confirms" {
	for sender in send work-publish; do
		drop "$q"
		send_around "drop $q; disconnect" $sender
		warned "$q" '[23] messages' err
		[ "$(wc -l <err)" = 1 ]
		[ "$(receive -q "$q" --until-empty | tail -n 1)" = 4 ]
	done
}

@test "a sender says nothing of a queue that has survived" {
	send_around disconnect work-publish
	diff /dev/null err
}

# bats test_tags=slow
@test "spool flush warns of a vanished queue" {
	queue declare "$q" --queue-type classic --max-length 1 --overflow reject-publish
	for body in 1 2; do send -u amqp://127.0.0.1:1 --spool kept -q "$q" $body; done
	spawn flush spool flush -W 600 kept
	await 60 eval 'spool status kept | grep -q "^waiting 1"'
	kill -STOP "$flush_pid"
	disconnect
	drop "$q"
	kill -CONT "$flush_pid"
	expect_status 0 flush
	warned "$q" '1 message' flush.err
}

@test "a sender that was denied its declaration creates a lost queue once it is permitted to" {
	queue declare "$q"
	add_guest "rmq-test-$q"
	send_around "permit rmq-test-$q '.*' '.*' '.*'; drop $q; disconnect" send -u "$guest_url" --arg x-max-length:int=9
	delete_guest "rmq-test-$q"
	[ "$(receive -q "$q" --until-empty | tail -n 1)" = 4 ]
}
