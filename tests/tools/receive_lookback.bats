# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# receive --offset -N starts at the last N messages of a stream.
# shellcheck disable=SC2030,SC2031,SC2154 # variables of run, spawn and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_lookback_$BATS_TEST_NUMBER
	queue declare --queue-type stream "$q"
}

add() { seq "$1" "$2" | send -l -q "$q"; } # FIRST LAST

@test "it starts inside a chunk, before the last chunk, or at the first message" {
	add 1 3000
	[ "$(receive -q "$q" --offset -10 --until-done)" = "$(seq 2991 3000)" ]
	add 3001 3001
	[ "$(receive -q "$q" --offset=-3 --peek)" = "$(seq 2999 3001)" ]
	[ "$(receive -q "$q" --offset -1 -c 1 -W 60)" = 3001 ]
	[ "$(receive -q "$q" --offset -5000 -c 2 -W 60)" = "$(seq 2)" ]
	[ "$(receive -q "$q" --offset -1 --offset first -c 1 -W 60)" = 1 ]
}

@test "each stream has its own end" {
	add 1 20
	fill "$q.other" 5 --queue-type stream
	[ "$(receive -q "$q" -q "$q.other" --offset -2 --until-done | sort -n | xargs)" = '4 5 19 20' ]
}

@test "everything that is published to an empty stream is new" {
	spawn recv receive --chat=always -q "$q" --offset -2 -c 50
	await_log 'Waiting for messages' recv.out
	add 1 50
	expect_status 0 recv
	[ "$(sed -n 's/.*Received //p' recv.out)" = "$(seq 50)" ]
}

@test "it finds the end under steady traffic" {
	add 1 100
	seq 101 100000 >numbers
	spawn publisher send -l -q "$q" -f numbers --rate 200
	receive -q "$q" --offset 150 -c 1 -W 60
	run -0 receive -q "$q" --offset -10 --until-done -W 60
	[ "${lines[0]}" -gt 140 ]
	[ "$output" = "$(seq "${lines[0]}" $((lines[0] + 9)))" ]
	fill "$q.quiet" 5 --queue-type stream
	run -0 receive -q "$q.quiet" -q "$q" --offset -2 --until-done -W 60
	[ "${#lines[@]}" = 4 ]
}

@test "a reconnect does not move the start" {
	add 1 20
	send -q "$q" unmistakable
	# The search gets this message first, and must be repeated.
	spawn_proxy --reset unmistakable
	run -0 --separate-stderr receive -u "$through$vhost" -q "$q" --offset -3 -c 3 -W 60
	[ "${lines[*]}" = '19 20 unmistakable' ]
	[[ $stderr == *reconnected* ]]
	end_spawned
	send -q "$q" the-first
	add 21 21
	# Only the main consumer gets this one, and nothing is printed before it.
	spawn_proxy --reset the-first
	spawn recv receive -u "$through$vhost" -q "$q" --offset -2 -c 12 -W 60 --chat=never
	await_log 'reconnect' recv.err
	add 22 31
	expect_status 0 recv
	[ "$(cat recv.out)" = "$(echo the-first; seq 21 31)" ]
}

@test "a checkpoint overrides it after the first run" {
	add 1 20
	[ "$(receive -q "$q" --offset -5 --checkpoint state -c 2 -W 60 | xargs)" = '16 17' ]
	add 21 40
	run -0 receive -q "$q" --offset -5 --checkpoint state --until-done
	[ "$output" = "$(seq 18 40)" ]
}

# bats test_tags=slow
@test "a checkpoint of an empty stream misses nothing" {
	run -0 receive -q "$q" --offset -5 --checkpoint drained --until-done
	[ -z "$output" ]
	spawn recv receive --chat=always -q "$q" --offset -5 --checkpoint stopped
	await_log 'Waiting for messages' recv.out
	signal_again TERM "$recv_pid"
	expect_status 0 recv
	add 1 20
	for state in drained stopped; do
		[ "$(receive -q "$q" --offset -5 --checkpoint $state --until-done)" = "$(seq 20)" ]
	done
}

@test "another type of queue gives 78, and keeps its messages" {
	for option in --queue-type=classic --queue-type=quorum '--queue-type=classic --auto-delete'; do
		q=$q.x
		# shellcheck disable=SC2086 # words
		fill "$q" 5 $option
		run -78 --separate-stderr receive -q "$q" --offset -2 -W 60
		[[ -z $output && $stderr == "receive: cannot consume from queue '$q': "*stream* ]]
		await_depth 30 5 "$q"
	done
}

@test "a broker that might accept the offset is asked for the queue's type first" {
	fill "$q.classic" 5 --queue-type=classic --auto-delete
	add 1 5
	spawn_proxy --product RabbitMQ/3.9.13
	run -78 receive -u "$through$vhost" -q "$q.classic" --offset -2 -W 60
	[ "${lines[-1]}" = "receive: cannot consume from queue '$q.classic': it is not a stream" ]
	[ "$(receive -u "$through$vhost" -q "$q" --offset -2 -c 2 -W 60 | xargs)" = '4 5' ]
}

@test "--tail names it, and N is a positive whole number" {
	run -64 receive -q "$q" --tail 10
	[ "$output" = 'receive: unknown option --tail: on a stream, --offset -N starts at the last N messages (see receive --help)' ]
	for offset in -0 -1.5 -1h -99999999999999999999; do run -64 receive -q "$q" --offset $offset; done
}
