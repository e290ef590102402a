#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Queues, streams, exchanges and bindings that an operator deletes and declares again under running programs.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=recreated_$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

@test "consumers do not create a deleted quorum queue again" {
	for _ in {1..5}; do
		queue declare --queue-type quorum "$queue"
		spawn r receive -q "$queue"
		spawn w worker -q "$queue" true
		await_consumers 10 2 "$queue"
		queue delete --force "$queue"
		expect_status 67 r
		expect_status 67 w
	done
}

@test "once subscribed again, an ordinary reconnect creates the queue as ever" {
	need_control ctl
	queue declare "$queue"
	spawn r receive --keep-trying -q "$queue"
	await_consumers 10 1 "$queue"
	queue delete --force "$queue"
	await_log NOT_FOUND r.err
	put one
	await_log one r.out
	disconnect
	queue delete --force "$queue"
	kill -CONT "$r_pid"
	await 30 depth "$queue"
}

@test "--keep-trying creates a queue at the start, and with --declare=passive it waits, also after a reconnect" {
	need_control ctl
	spawn r receive --keep-trying --declare=passive -q "$queue"
	await_log NOT_FOUND r.err
	spawn c receive --keep-trying -q "$queue"
	await_consumers 10 2 "$queue"
	kill -TERM "$c_pid"
	expect_status 0 c
	disconnect
	queue delete --force "$queue"
	kill -CONT "$r_pid"
	await 30 sh -c '[ "$(grep -c NOT_FOUND r.err)" = 2 ]'
	run -67 queue stat "$queue"
}

disconnect() {
	kill -STOP "$r_pid"
	"$broker" ctl close_all_connections -p "$VHOST" test
}

read_stream() { # OPTION...
	need_control ctl
	queue declare --queue-type stream "$queue"
	put old{1..100}
	spawn r receive -q "$queue" "$@"
	await_log old100 r.out
}

reads_new_stream() { # LENGTH
	queue delete --force "$queue"
	queue declare --queue-type stream "$queue"
	seq "$1" | send -l -q "$queue"
	kill -CONT "$r_pid"
	await_log "^$1\$" r.out
	kill -TERM "$r_pid"
	expect_status 0 r
	diff r.out <(printf '%s\n' old{1..100} && seq "$1")
}

@test "a checkpoint's reader notices a shorter stream after a lost connection" {
	read_stream --checkpoint state
	disconnect
	reads_new_stream 10
	grep 'ends before the checkpoint (offset 99), so it was recreated' r.err
	[ "$(json 'it["offset"]' state)" = 10 ]
}

@test "a checkpoint's reader notices a longer stream after the broker's cancel" {
	read_stream --checkpoint state
	kill -STOP "$r_pid"
	reads_new_stream 110
	[ "$(json 'it["offset"]' state)" = 110 ]
}

@test "a reader without a checkpoint notices a recreated stream" {
	read_stream --offset first
	disconnect
	reads_new_stream 110
	grep 'has another message at the last position' r.err
}

@test "a stream that was not recreated is continued without a repeat or a warning" {
	read_stream --checkpoint state -c 101
	disconnect
	put new
	kill -CONT "$r_pid"
	expect_status 0 r
	diff r.out <(printf '%s\n' old{1..100} new)
	run -1 grep stream r.err
}

# A session does not count a jump of the clock as waiting, so this takes real time.
@test "a receiver still reconnects after an outage of more than a minute" {
	queue declare "$queue"
	put before
	need_control ctl
	add_guest "rmq-test-$queue"
	spawn r receive -u "$guest_url" -q "$queue" -c 2
	await_log before r.out
	"$broker" ctl set_user_limits "rmq-test-$queue" '{"max-connections": 0}'
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'connecting again' r.err
	run ! strictly await_end "$r_pid" 65
	"$broker" ctl clear_user_limits "rmq-test-$queue" all
	put after
	expect_status 0 r
	delete_guest "rmq-test-$queue"
}

@test "a reader whose messages the broker filters takes no missing offset for a gap" {
	need_control ctl
	queue declare --queue-type stream --max-length-bytes 10000 --arg x-stream-max-segment-size-bytes=5000 "$queue"
	send -q "$queue" -H x-stream-filter-value=a old
	spawn r receive -q "$queue" --offset first --stream-filter a -c 2
	await_log old r.out
	await 60 eval 'put "$(printf %05000d 0)" && receive -q "$queue" --offset first -c 1 | grep -q 000'
	disconnect
	send -q "$queue" -H x-stream-filter-value=a new
	kill -CONT "$r_pid"
	expect_status 0 r
	run -1 grep stream r.err
}

@test "a gap from retention during an outage is reported" {
	need_control ctl
	queue declare --queue-type stream --max-length-bytes 10000 --arg x-stream-max-segment-size-bytes=5000 "$queue"
	put old
	spawn r receive -q "$queue" --checkpoint state
	await_log old r.out
	disconnect
	put missed
	await 60 eval 'put "$(printf %05000d 0)" && receive -q "$queue" --offset first -c 1 | grep -q 000'
	kill -CONT "$r_pid"
	await_log 'its retention has removed any unread messages from offset 1 ' r.err
}

@test "a temporary queue is bound to a recreated exchange again, and a named one is left alone" {
	queue declare "$queue"
	spawn n receive_logs_topic -e "$queue" -q "$queue" key
	await_consumers 10 1 "$queue"
	spawn r receive_logs_topic -e "$queue" other key
	spawn w worker -e "$queue" -r key awk 1
	hears() { emit_log_topic -e "$queue" key "$1" 2>/dev/null && grep -q "$1" r.out && grep -q "$1" w.out; }
	await 30 hears before
	exchange delete "$queue"
	await 60 hears after
	run -1 grep after n.out
}

@test "an emitter warns again of unroutable lines, at most once in ten minutes" {
	"${CC:-cc}" -shared -fPIC -o clock.so "$tests/preload/late_clock.c"
	queue declare "$queue"
	queue bind "$queue" amq.topic bound
	mkfifo input
	spawn s sh -c 'ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=./clock.so exec emit_log_topic -e amq.topic \
		--heartbeat 1h --window 1 -K : <input'
	exec 7>input
	for minutes in 0 5 11 15; do
		truncate -s $minutes minutes
		printf '%s\n' "at$minutes:x" "bound:$minutes" >&7
		await 30 eval 'receive -q "$queue" --until-empty | grep -x $minutes'
	done
	exec 7>&-
	expect_status 0 s
	[ "$(grep -o "'at[0-9]*'" s.err | xargs)" = 'at0 at11' ]
}

@test "each warning about lines that go to the reject file names the key that is unroutable then" {
	"${CC:-cc}" -shared -fPIC -o clock.so "$tests/preload/late_clock.c"
	queue declare "$queue"
	queue bind "$queue" amq.topic bound
	echo first:x >log
	spawn s env ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=./clock.so emit_log_topic -e amq.topic \
		--heartbeat 1h --window 1 -K : -f log --follow --checkpoint state --on-error=skip --reject-file rejects
	await_log "routing key 'first'" s.err
	echo bound:x >>log
	await_depth 30 1 "$queue"
	truncate -s 11 minutes
	printf '%s\n' bound:y second:x >>log
	await_log "cannot deliver to exchange 'amq.topic' with routing key 'second'" s.err
}
