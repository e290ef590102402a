# SPDX-License-Identifier: MIT
# When a peer that sends no heartbeats is taken for dead, and when it is not.
# shellcheck disable=SC2154 # set by spawn_proxy
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_steady_broker
	cd "$BATS_TEST_TMPDIR" || return
	q=heartbeats_$BATS_TEST_NUMBER
}

@test "consumers that are idle or only acknowledge keep their connections to AMQProxy" {
	spawn_proxy --amqproxy 2
	fill "$q.jobs" 16
	queue declare "$q.idle"
	seq -f %05000g 32 | tee sent | send -q "$q" -l
	export AMQP_URL="$through$vhost?heartbeat=3"
	spawn idle receive -q "$q.idle" -W 16
	spawn jobs worker -q "$q.jobs" -p 16 -c 16 sleep 1
	receive -q "$q" -c 32 2>reader.err | while read -r line; do echo "$line"; sleep 0.5; done >got
	cmp sent got
	expect_status 0 idle
	expect_status 0 jobs
	cat reader.err idle.err jobs.err | diff /dev/null -
}

@test "an AMQProxy that freezes is still given up" {
	spawn_proxy --amqproxy 1
	queue declare "$q"
	spawn idle receive -u "$through$vhost" --heartbeat 2 -q "$q"
	await_consumers 30 1 "$q"
	pause_proxy
	await_log 'no data or heartbeat for' idle.err
}

# The message fits into the frozen socket, and its allowance of 6 s would outlast two heartbeat intervals.
@test "a frozen broker gets no allowance for a tunnel, and the sender goes to the next one" {
	spawn_proxy
	queue declare "$q"
	# shellcheck disable=SC2094 # the writer waits for the sender's message
	{
		echo first # transient, so it is confirmed on arrival
		await_depth 60 1 "$q" >&2
		get_pika "$q" >/dev/null
		kill -STOP "$proxy_pid"
		seq -f %050000g 1
	} | send -u "$through$past$vhost" -q "$q" -l --transient -W 45 --heartbeat 17 -v 2>sender.err
	grep "timed out waiting for a confirm" sender.err
	receive -q "$q" --until-empty | cmp - <(seq -f %050000g 1)
}
