# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Reading a stream ends where it should, and skips nothing in silence.
# bats file_tags=slow

# Variables are assigned by spawn and by bats; single-quoted scripts are for other shells.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_gaps_$BATS_TEST_NUMBER
}

@test "a checkpoint keeps the position of a first run that got no message" {
	queue declare --queue-type=stream "$q"
	receive -q "$q" --checkpoint empty --offset next --until-empty | cmp - /dev/null
	seq 3000 | send -q "$q" -l
	receive -q "$q" --checkpoint full --offset next --idle-timeout 0.5 | cmp - /dev/null
	seq 3001 3005 | send -q "$q" -l
	run -0 receive -q "$q" --checkpoint full --offset next -c 5 -W 30
	[ "$output" = "$(seq 3001 3005)" ]
	run -0 receive -q "$q" --checkpoint empty --offset next -c 3005 -W 30
	[ "$output" = "$(seq 3005)" ]
}

@test "the position of a first run that got no message survives a kill" {
	send -q "$q" --queue-type=stream old
	spawn recv receive -q "$q" --checkpoint state --offset next
	await_log '"offset": 1' state
	kill -KILL "$recv_pid"
	await_end "$recv_pid"
	send -q "$q" new
	[ "$(receive -q "$q" --checkpoint state --offset next -c 1 -W 30)" = new ]
}

has_dropped() { [ "$(receive -q "$q" --offset first -c 1 -F '%{x-stream-offset}')" -gt 1 ]; }

@test "--stream-filter reports what retention has dropped" {
	declare_queue "$q" '{"x-queue-type": "stream", "x-max-length-bytes": 10000, "x-stream-max-segment-size-bytes": 5000}'
	send -q "$q" -H x-stream-filter-value=red first
	receive -q "$q" --checkpoint state --stream-filter red -c 1
	for i in {1..8}; do printf '%05000d' "$i" | send -q "$q" -; done
	send -q "$q" -H x-stream-filter-value=red last
	await 10 has_dropped
	run -0 --separate-stderr receive -q "$q" --checkpoint state --stream-filter red -c 1 -W 30
	[ "$output" = last ]
	[[ $stderr == *'has removed any unread messages from offset 1 up to there'* ]]
}

@test "--until-empty ends on a stream that is being fed" {
	seq 2000 | send -q "$q" -l --queue-type=stream
	seq 2001 90000 >rest
	spawn feeder send -q "$q" -l -f rest --rate 200
	receive -q "$q" --offset next -c 1
	timeout 60 receive -q "$q" --until-empty
	timeout 60 receive -q "$q" --offset first --until-empty >all
	head -n 2001 all | cmp - <(seq 2001)
	for _ in 1 2; do timeout 60 receive -q "$q" --checkpoint state --until-empty >>got; done
	[ "$(wc -l <got)" -gt 2000 ]
	seq "$(wc -l <got)" | cmp - got
}
