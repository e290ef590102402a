# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Signals and time limits while a program connects or awaits an answer.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=interrupted_$BATS_TEST_NUMBER
}

fails() { ! "$@" 2>/dev/null; }

# Starts a command whose connection gets no answer until the proxy is continued.
start_connecting() { # COMMAND...
	rm -f proxy.out
	spawn_proxy --delay 0
	pause_proxy
	AMQP_URL=$through$vhost spawn client "$@"
	await 10 catches_signals "$client_pid"
}

withhold_reply() { # CLASS.METHOD COMMAND...
	rm -f proxy.out
	spawn_proxy --silence "$1"
	AMQP_URL=$through$vhost spawn client "${@:2}" -W 120
}

leaves_doubt() { # SIGNAL EFFECT
	kill -"$1" "$client_pid"
	expect_status 75 client
	[ "$(cut -d ' ' -f 3- client.err)" = "cannot tell whether $2: interrupted before the broker answered" ]
}

@test "a signal during an unanswered purge or delete gives 75" {
	send -q "$q" old
	withhold_reply 50.31 queue purge "$q"
	await_depth 10 0 "$q"
	leaves_doubt TERM 'the queue was purged'
	withhold_reply 50.41 queue delete --force "$q"
	await 10 fails queue stat "$q"
	leaves_doubt INT 'the queue was deleted'
	exchange declare "$q" fanout
	withhold_reply 40.21 exchange delete "$q"
	await 10 fails exchange stat "$q"
	leaves_doubt HUP 'the exchange was deleted'
}

@test "a signal during an unanswered unbind gives 75" {
	exchange declare "$q" fanout
	queue declare "$q"
	queue bind "$q" "$q"
	exchange bind "$q" amq.direct "$q"
	withhold_reply 40.51 exchange unbind "$q" amq.direct "$q"
	await 10 fails send -e amq.direct -r "$q" x
	leaves_doubt TERM 'the binding was removed'
	withhold_reply 50.51 queue unbind "$q" "$q"
	await 10 fails send -e "$q" -r a x
	leaves_doubt TERM 'the binding was removed'
}

# Saves a message for the queue in ./spool, as the proxy never answers.
spool_message() {
	queue declare "$q"
	spawn_proxy --delay 0
	pause_proxy
	AMQP_URL=$through$vhost send --spool spool -W 0.2 -q "$q" saved
}

@test "spool flush publishes nothing after a signal that came while it connected" {
	spool_message
	start_connecting spool flush spool
	kill "$client_pid"
	kill -CONT "$proxy_pid"
	expect_status 143 client
	grep '1 message left in the spool' client.err
	spool flush spool
	[ "$(receive -q "$q" --until-empty)" = saved ]
}

@test "spool flush does not reconnect after a signal, and gives 75 for a missing confirm" {
	spool_message
	rm proxy.out
	spawn_proxy --silence 60.80
	AMQP_URL=$through$past$vhost spawn client spool flush spool
	await_depth 10 1 "$q"
	kill "$client_pid" "$proxy_pid"
	expect_status 75 client
	grep '1 message left in the spool' client.err
	[ "$(depth "$q")" = 1 ]
}

# The flush publishes before the queue's declaration is answered, so its connection is not ready yet.
flush_before_ready() { # PROXY_OPTION...
	spool_message
	rm proxy.out
	spawn_proxy "$@"
	AMQP_URL=$through$vhost spawn client spool flush spool --connect-timeout 120 -W 120
	await_depth 10 1 "$q"
}

# bats test_tags=timing
@test "a signal ends spool flush at once if its first connection was cut" {
	flush_before_ready --silence 50.11
	kill "$proxy_pid"
	await_end "$proxy_pid" 10
	kill "$client_pid"
	strictly expect_status 75 client 4
	grep '1 message left in the spool' client.err
}

# bats test_tags=timing
@test "after a signal, spool flush awaits the confirms of a first connection that is not ready yet" {
	flush_before_ready --delay 0.7
	kill "$client_pid" || true # on a busy machine, it may have finished
	await_end "$client_pid" 10
	run ! grep 'left in the spool' client.err
	spool flush spool
	[ "$(depth "$q")" = 1 ]
}

@test "a worker that is stopped while it asks for the exchange's type exits as with --type" {
	for type in '' --type=fanout; do
		for ending in 0:--timeout=120 1:--until-empty 1:--until-done; do
			start_connecting worker -q "$q" -e "$q" $type "${ending#*:}" --connect-timeout 120 true
			kill "$client_pid"
			expect_status "${ending%:*}" client
		done
	done
}

# bats test_tags=slow
@test "a worker's -W includes the time in which it asks for the exchange's type" {
	need_steady_broker
	exchange declare "$q" fanout
	start_connecting worker -q "$q" -e "$q" -W 9 true
	sleep 6
	kill -CONT "$proxy_pid"
	strictly expect_status 0 client 6
}

# bats test_tags=slow
@test "a move's -W begins after the password is read" {
	need_steady_broker
	fill "$q" 1
	login=${AMQP_URL%@*}
	AMQP_URL=${login%:*}@${AMQP_URL##*@} move --password-file <(sleep 4 && echo "${login##*:}") -W 3 --discard "$q"
	[ "$(depth "$q")" = 0 ]
}
