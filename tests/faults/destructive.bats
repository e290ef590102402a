# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A purge, delete or unbind whose answer is lost is not sent again.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=destructive_$BATS_TEST_NUMBER
}

# Starts a command behind a proxy that drops this reply.  A second connection would reach the broker directly.
lose_reply() { # CLASS.METHOD COMMAND...
	rm -f proxy.out
	spawn_proxy --silence "$1"
	AMQP_URL=${through:?}${past:?}${vhost:?} spawn request "${@:2}" -W 120
}

cut_connection() { # EFFECT
	kill "${proxy_pid:?}"
	expect_status 75 request
	grep -q "cannot tell whether $1: " request.err
}

fails() { ! "$@" 2>/dev/null; }

@test "queue purge spares newer messages" {
	send -q "$q" old
	lose_reply 50.31 queue purge "$q"
	await_depth 30 0 "$q"
	send -q "$q" new
	cut_connection 'the queue was purged'
	[ "$(get_pika "$q")" = new ]
}

@test "queue delete spares a newer queue" {
	send -q "$q" old
	lose_reply 50.41 queue delete --force "$q"
	await 30 fails queue stat "$q"
	send -q "$q" new
	cut_connection 'the queue was deleted'
	[ "$(get_pika "$q")" = new ]
}

@test "exchange delete spares a newer exchange" {
	peer exchange "$q" fanout
	lose_reply 40.21 exchange delete "$q"
	await 30 fails exchange stat "$q"
	peer exchange "$q" fanout
	cut_connection 'the exchange was deleted'
	exchange stat "$q"
}

@test "queue unbind spares a newer binding" {
	queue declare "$q"
	queue bind "$q" amq.direct "$q"
	lose_reply 50.51 queue unbind "$q" amq.direct "$q"
	await 30 fails send -e amq.direct -r "$q" x
	queue bind "$q" amq.direct "$q"
	cut_connection 'the binding was removed'
	send -e amq.direct -r "$q" x
}

@test "exchange unbind spares a newer binding" {
	exchange declare "$q" fanout
	queue declare "$q"
	queue bind "$q" "$q"
	exchange bind "$q" amq.direct "$q"
	lose_reply 40.51 exchange unbind "$q" amq.direct "$q"
	await 30 fails send -e amq.direct -r "$q" x
	exchange bind "$q" amq.direct "$q"
	cut_connection 'the binding was removed'
	send -e amq.direct -r "$q" x
}
