#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# --keep-trying while a virtual host is deleted and created again, or its permissions change.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	name=${VHOST}_$BATS_TEST_NUMBER
	need_control ctl vhosts
}

teardown() {
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$name"
}

hears() { emit_log -e "$name" "$2" 2>/dev/null && grep -q "$2" "$1.out"; } # NAME TEXT

@test "listeners outlast the deletion of their virtual host" {
	spawn r receive_logs --keep-trying -e "$name"
	spawn w worker --keep-trying -e "$name" awk 1
	spawn n receive_logs --keep-trying -e "$name" -q "$name"
	for listener in r w n; do await 30 hears $listener before; done
	"$broker" rmvhosts "$VHOST"
	for listener in r w n; do await_log 'cannot open virtual host.*still trying' $listener.err; done
	"$broker" vhosts "$VHOST"
	for listener in r w n; do await 30 hears $listener after; done
}

@test "a named queue is created again if its virtual host is back before the first reconnect" {
	spawn n receive_logs --keep-trying -e "$name" -q "$name"
	await 30 hears n before
	kill -STOP "$n_pid"
	"$broker" vhosts "$VHOST"
	kill -CONT "$n_pid"
	await 30 hears n after
}

# To delete a virtual host, the broker first revokes the permissions, and then deletes the queues.
@test "a named queue is created again if the permissions went with it" {
	add_guest "rmq-test-$name" '.*' '.*' '.*'
	spawn n receive_logs --keep-trying -u "$guest_url" -e "$name" -q "$name"
	await 30 hears n before
	permit "rmq-test-$name" '' '' ''
	drop "$name"
	await_log 'ACCESS_REFUSED\|NOT_FOUND' n.err
	! grep -q NOT_FOUND n.err || skip "this broker needs no permission for a passive declare"
	permit "rmq-test-$name" '.*' '.*' '.*'
	await 30 hears n after
}

@test "a temporary queue that someone deletes still gives 67" {
	spawn r receive_logs --keep-trying -e "$name"
	spawn w worker --keep-trying -e "$name" awk 1
	for listener in r w; do await 30 hears $listener before; done
	"$broker" ctl eval "[rabbit_amqqueue:delete(Q, false, false, <<\"test\">>) ||
		Q <- rabbit_amqqueue:list(<<\"$VHOST\">>), rabbit_amqqueue:is_exclusive(Q)]."
	for listener in r w; do
		expect_status 67 $listener
		grep "cannot consume from queue 'amq.gen-.*': it was deleted" $listener.err
	done
}

@test "senders with several keys wait while the whole exchange is denied" {
	queue declare "$name"
	queue bind "$name" amq.topic '#'
	add_guest "rmq-test-$name" '' '' ''
	spawn k sh -c 'printf "a:1\nb:2\n" | send --keep-trying -u "$1" -e amq.topic -K :' - "$guest_url"
	spawn p sh -c 'printf "<3>3\n<6>4\n" | emit_log_topic --keep-trying -u "$1" -e amq.topic -l --prio-prefix' \
		- "$guest_url"
	for sender in k p; do await_log 'cannot publish.*access to exchange.*still trying' $sender.err; done
	permit "rmq-test-$name" '' '.*' ''
	for sender in k p; do expect_status 0 $sender; done
	[ "$(receive -q "$name" --until-empty | sort | xargs)" = '1 2 3 4' ]
}

@test "a denied topic ends a sender of several keys with 77, and one with a fixed key waits" {
	add_guest "rmq-test-$name"
	manage_user set_topic_permissions "rmq-test-$name" "$VHOST" amq.topic '^allowed$' '.*'
	run -77 timeout 60 send --keep-trying -u "$guest_url" -e amq.topic -K : <<<denied:one
	[[ $output == *"access to topic 'denied'"* && $output != *'still trying'* ]]
	spawn s send --keep-trying -W 2m -u "$guest_url" -e amq.topic -r denied one
	await_log 'access to topic.*still trying' s.err
}
