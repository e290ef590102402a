# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# receive --filter and receive-logs --filter: only what fits is shown, and nobody loses the rest.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_filter_$BATS_TEST_NUMBER
}

@test "--peek --filter: what fits is shown, and all stays where it was" {
	local type
	for type in classic quorum; do
		queue declare --queue-type="$type" "$q.$type"
		seq 600 | send -q "$q.$type" -l
		send -q "$q.$type" -H customer=17 here
		seq 601 602 | send -q "$q.$type" -l
		run -0 receive -q "$q.$type" --delivery-limit 20 --peek --filter customer=17
		[ "$output" = here ]
		run -0 --separate-stderr receive -q "$q.$type" --peek --filter customer -c 1
		[ "$output" = here ]
		run -1 receive -q "$q.$type" --peek --filter customer=18 -c 1
		[[ $output == *'receive: no message matched before the end of the queue' ]]
		receive -q "$q.$type" --until-empty | cmp - <(seq 600; echo here; seq 601 602)
	done
}

@test "a pattern is about characters, and an empty value is one" {
	send -q "$q" -H name=Müller -H none:bytes= x
	for filter in 'name~M?ller' 'name~M[üö]ller' none= '!none!='; do
		[ "$(LC_ALL=C.UTF-8 receive -q "$q" --peek --filter "$filter")" = x ]
	done
}

@test "--peek --filter --rate, killed: all is back" {
	queue declare --queue-type=quorum "$q"
	seq 600 | send -q "$q" -l -H a=1
	spawn looker receive -q "$q" --peek --filter a --rate 20
	await 10 test -s looker.out
	kill -KILL "$looker_pid"
	await_depth 10 600 "$q"
	receive -q "$q" --until-empty | sort -n | cmp - <(seq 600)
}

@test "a stream is read further than what is left out" {
	seq 1000 | send -q "$q" --queue-type=stream -l
	send -q "$q" -H a=1 one
	seq 1000 | send -q "$q" -l
	send -q "$q" -H a=2 two
	run -0 receive -q "$q" --offset first --filter a -c 2
	[ "$output" = $'one\ntwo' ]
	run -0 receive -q "$q" --offset first -p 10 --filter 'a!=1' --filter a --until-empty
	[ "$output" = two ]
}

@test "what is no stream is refused, before anything is lost" {
	local type
	for type in classic quorum; do
		queue declare --queue-type="$type" "$q.$type"
		send -q "$q.$type" one
		run -78 receive -q "$q.$type" --queue-type=stream --filter a
		[[ $output == *"PRECONDITION_FAILED"*"x-stream-offset"* ]]
		[ "$(receive -q "$q.$type" --until-empty)" = one ]
	done
}

@test "receive-logs --filter" {
	local option
	for option in '' -A; do
		spawn recv receive_logs --chat=always $option --filter level=error -c 2
		await_log 'Waiting for logs' recv.out
		seq 2000 | emit_log -l
		emit_log -H level=error one
		emit_log -H level=info two
		emit_log -H level=error three
		expect_status 0 recv
		[ "$(tail -n 2 recv.out)" = $' [x] one\n [x] three' ]
	done
}
