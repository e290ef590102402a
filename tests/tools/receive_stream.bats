# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# receive from streams: where it begins, that it ends, and that it goes on where it was.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# A stream with the numbers 0 to 99, which are their offsets too.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_stream_$BATS_TEST_NUMBER
	declare_queue "$q" '{"x-queue-type": "stream"}'
	seq 0 99 | send -q "$q" -l
}

# bats test_tags=slow
@test "first, an offset, an age, a time" {
	receive -q "$q" --offset first --until-empty | cmp - <(seq 0 99)
	receive -q "$q" --offset 90 --until-empty | cmp - <(seq 90 99)
	receive -q "$q" --offset 1h --until-empty | cmp - <(seq 0 99)
	receive -q "$q" --offset 1d --until-empty | cmp - <(seq 0 99)
	receive -q "$q" --offset 2020-01-01T00:00:00Z --until-empty | cmp - <(seq 0 99)
	receive -q "$q" --offset 100 --until-empty | cmp - /dev/null
	run -0 receive -q "$q" --offset last --until-empty
	[ "${lines[-1]}" = 99 ]
}

@test "next, which is what it does by itself" {
	local how
	for how in --offset=next ''; do
		spawn recv receive --chat=always -q "$q" ${how:+"$how"}
		await_log 'Waiting for messages' recv.out
		send -q "$q" new
		await_log 'Received new' recv.out
		kill "$recv_pid"
		expect_status 0 recv
		[ "$(wc -l <recv.out)" -eq 2 ]
	done
}

# bats test_tags=core
@test "a count, and nothing is given back to it" {
	receive -q "$q" --offset first -c 3 | cmp - <(seq 0 2)
	receive -q "$q" --offset first -p 100 -c 30 | cmp - <(seq 0 29)
	run -0 --separate-stderr receive -q "$q" --offset 97 --peek
	[ "$output" = $'97\n98\n99' ]
	[ -z "$stderr" ]
}

@test "more than the prefetch" {
	receive -q "$q" --offset first -p 7 --until-empty | cmp - <(seq 0 99)
}

# bats test_tags=slow
@test "draining without an offset prints nothing, and says why" {
	local how
	for how in '' --stream-filter=red; do
		run -1 --separate-stderr receive -q "$q" --peek ${how:+"$how"}
		[ "$stderr" = "receive: queue '$q' seems to be a stream; --offset=first reads it from the start" ]
		run -0 --separate-stderr receive -q "$q" --until-empty ${how:+"$how"}
		[ -z "$output" ]
		[ "$stderr" = "receive: warning: queue '$q' is a stream, so reading began at its end; add --offset=first for the messages that it already has" ]
	done
	run -0 receive -q "$q" --offset next --until-empty
	[ -z "$output" ]
	run -0 --separate-stderr receive -q "$q" --checkpoint state --until-empty
	[ "${#lines[@]}" -eq 100 ]
	[ -z "$stderr" ]
}

@test "a stream is made with --queue-type" {
	receive -q "$q.new" --queue-type=stream --offset first --idle-timeout 100ms
	send -q "$q.new" one
	receive -q "$q.new" --offset first -c 1
	run -0 receive -q "$q.new" --offset first -c 1
	[ "$output" = one ]
}

@test "a reader that goes away, a full device" {
	run -74 bash -c "receive -q $q --offset first >/dev/full"
	run -0 bash -c "receive -q $q --offset first | head -n 1; exit \$((PIPESTATUS[0] != 141 && PIPESTATUS[0] != 0))"
	spawn recv receive -q "$q" --offset first
	await_log '^99$' recv.out
	kill "$recv_pid"
	expect_status 0 recv
	seq 0 99 | cmp - recv.out
}

@test "after a lost connection it goes on where it was" {
	need_control ctl
	[ -n "$VHOST" ] || skip "no virtual host of its own"
	spawn recv receive -q "$q" --offset first -p 10 -c 110
	await_log '^99$' recv.out
	"$broker" ctl close_all_connections -p "$VHOST" 'closed by a test'
	await_log 'receive: reconnected after [0-9.]* s (since the loss was noticed)$' recv.err
	seq 100 109 | send -q "$q" -l
	expect_status 0 recv
	seq 0 109 | cmp - recv.out
}

# bats test_tags=slow
@test "what was copied from a stream to another queue has offsets, too, and is read whole" {
	need_control ctl
	[ -n "$VHOST" ] || skip "no virtual host of its own"
	declare_queue "$q.copy"
	receive -q "$q" --offset first --until-empty -J >all.json
	send -J -f all.json -q "$q.copy"
	send -J -f all.json -q "$q.copy"
	spawn recv receive -q "$q.copy" -c 201
	await 10 eval '[ "$(wc -l <recv.out)" -eq 200 ]'
	await 10 is_settled "$q.copy"
	"$broker" ctl close_all_connections -p "$VHOST" 'closed by a test'
	await_log 'receive: reconnected after [0-9.]* s (since the loss was noticed)$' recv.err
	send -q "$q.copy" 100
	expect_status 0 recv
	{ seq 0 99; seq 0 100; } | cmp - recv.out
}

@test "a peek shows such copies in a quorum queue once" {
	declare_queue "$q.quorum" '{"x-queue-type": "quorum"}'
	receive -q "$q" --offset first -c 5 -J | send -J -q "$q.quorum"
	run -0 receive -q "$q.quorum" --peek --delivery-limit 20
	[ "$output" = "$(seq 0 4)" ]
}

@test "such copies in several queues are taken when they are printed, and not by a look" {
	declare_queue "$q.a"
	declare_queue "$q.b"
	receive -q "$q" --offset first -c 5 -J >five.json
	send -J -f five.json -q "$q.a"
	send -J -f five.json -q "$q.b"
	[ "$(receive -q "$q.a" -q "$q.b" --peek | sort | paste -s -d ' ')" = '0 0 1 1 2 2 3 3 4 4' ]
	await_depth 10 5 "$q.a"
	await_depth 10 5 "$q.b"
	[ "$(receive -q "$q.a" -q "$q.b" -c 1)" = 0 ]
	await 10 eval '[ $(($(depth "$q.a") + $(depth "$q.b"))) -eq 9 ]'
	receive -q "$q.a" -q "$q.b" --until-empty >rest
	[ "$(wc -l <rest)" -eq 9 ]
}

@test "a stream beside another queue: nothing is given back to it" {
	declare_queue "$q.other"
	seq 3 | send -q "$q.other" -l
	spawn recv receive --chat=always -q "$q" -q "$q.other" -c 5
	await_log 'Received 3' recv.out
	seq 100 109 | send -q "$q" -l
	expect_status 0 recv
	[ "$(grep -c Received recv.out)" -eq 5 ]
	[ -z "$(cat recv.err)" ]
}

@test "only messages with a filter value, and those without any" {
	seq 100 109 | send -q "$q" -l -H x-stream-filter-value=red
	seq 110 119 | send -q "$q" -l -H x-stream-filter-value=reddish
	receive -q "$q" --offset first --stream-filter red --until-empty | cmp - <(seq 100 109)
	receive -q "$q" --offset first --stream-filter red --match-unfiltered --until-empty | cmp - <(seq 0 109)
	receive -q "$q" --offset first --stream-filter red -c 3 | cmp - <(seq 100 102)
	spawn recv receive --chat=always -q "$q" --stream-filter red
	await_log 'Waiting for messages' recv.out
	send -q "$q" -H x-stream-filter-value=blue blue
	send -q "$q" -H x-stream-filter-value=red new
	await_log 'Received' recv.out
	[ "$(tail -n 1 recv.out)" = ' [x] Received new' ]
}

@test "what does not go with a stream is an error" {
	run -64 receive -q "$q" --offset first -A
	[ "$output" = 'receive: --no-ack cannot be used with a stream, which needs acknowledgements (see receive --help)' ]
	run -64 receive -q "$q" --queue-type=stream -A
	run -64 receive -q "$q" --offset yesterday
	[ "$output" = 'receive: --offset=yesterday: not first, last, next, an offset, -N for the last N messages, a time (2026-11-23T07:00:00Z) or an age (1h) (see receive --help)' ]
	run -64 receive -q "$q" --offset ''
	run -64 receive -q "$q" --match-unfiltered
	[ "$output" = 'receive: --match-unfiltered needs --stream-filter (see receive --help)' ]
	send -q "$q.classic" one
	run -78 receive -q "$q.classic" --offset first
	[[ $output == "receive: cannot consume from queue '$q.classic': PRECONDITION_FAILED - invalid arg 'x-stream-offset' "* ]]
	run -78 receive -q "$q.classic" --stream-filter red
}

@test "an offset that looks like a time or date gets advice if nothing arrives" {
	local now day offset advice
	now=$(date +%s) day=$(date +%F)
	while read -r offset advice; do
		run -0 --separate-stderr receive -q "$q" --offset "$offset" --until-empty
		[ -z "$output" ]
		[ "${stderr:?}" = "receive: warning: $offset $advice" ]
	done <<-END
		$now is taken as an offset in the stream; if you mean a time, write --offset=@$now
		${now}123 is taken as an offset in the stream; if you mean a time, write --offset=@$now
		${day//-/} is taken as an offset in the stream; if you mean a date, write --offset=$day
		${day//-/}0730 is taken as an offset in the stream; if you mean a date, write --offset=${day}T07:30:00
	END
	run -0 on_terminal "receive -q $q --offset $now --until-empty"
	[ "$(grep -c 'is taken as an offset' <<<"$output")" = 1 ]
}

@test "an offset gets no advice if it is no recent time, is overridden, or is not why nothing arrives" {
	local now offset
	now=$(date +%s)
	for offset in 1000000000 20261399 19990101; do
		run -0 receive -q "$q" --offset "$offset" --until-empty
		[ -z "$output" ]
	done
	run -0 receive -q "$q" --offset "$now" --offset next --until-empty
	[[ $output != *'is taken as an offset'* ]]
	receive -q "$q" --checkpoint state --offset 99 -c 1
	run -0 receive -q "$q" --checkpoint state --offset "$now" --until-empty
	[ -z "$output" ]
	run -0 on_terminal "receive -q $q --checkpoint state --offset $now --until-empty"
	[[ $output != *'is taken as an offset'* ]]
	run -67 receive -q "$q.missing" --declare=none --offset "$now"
	[[ $output != *'is taken as an offset'* ]]
}

@test "an offset that looks like a time gets advice on a terminal at once" {
	spawn_terminal person "receive -q $q --offset $(date +%s)"
	await_log 'is taken as an offset' person.out
}

@test "an offset that looks like a time gets advice although new messages keep coming" {
	seq 100000 >numbers
	spawn publisher send -q "$q" -l -f numbers --rate 50
	run -0 --separate-stderr receive -q "$q" --offset "$(date +%s)" --until-empty
	[[ ${stderr:?} == *'is taken as an offset'* ]]
}
