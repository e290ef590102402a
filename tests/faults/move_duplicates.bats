# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move tells of the duplicates that it may have caused, and causes no more than it must.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy
# bats file_tags=slow

# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_duplicates_$BATS_TEST_NUMBER
	t=$q.target
}

has_some() { [ "$(depth "$1")" -gt 0 ]; }
# The first page of a scan is one message, and its ack is deferred, so one copy does not show that acks were sent.
has_acked() { [ "$(depth "$t")" -ge 5 ]; }
in_doubt() { sed -n 's/.* in-doubt=//p' mover.err; }

@test "acks that a partition swallowed are in doubt, and 75 outranks the time limit" {
	queue declare --queue-type quorum "$q"
	queue declare "$t"
	seq 2000 | send -l -q "$q"
	spawn_proxy
	spawn mover move -u "$through$vhost" --target-url "$AMQP_URL" --heartbeat 1 -W 12 --rate 50 --filter 'body~*' \
		--delivery-limit 20 "$q" "$t"
	await 10 has_acked
	pause_proxy
	expect_status 75 mover 60
	grep -q 'the connection was lost, and [0-9]* messages may have been moved twice' mover.err
	kill -KILL "$proxy_pid"
	await_consumers 30 0 "$q"
	await 30 has_some "$q"
	[ "$(($(depth "$q") + $(depth "$t") - 2000))" -le "$(in_doubt)" ]
	[ "$(in_doubt)" -lt 2000 ]
}

@test "75 outranks the time limit when the target is lost with unconfirmed copies" {
	for name in "$q" "$t"; do queue declare "$name"; done
	seq 3 | send -l -q "$q"
	spawn_proxy --silence 60.80
	spawn mover move --target-url "$through$vhost" --retry-time 6 -W 4 "$q" "$t"
	queue wait -W 60 --messages 3 "$t"
	kill -KILL "$proxy_pid"
	expect_status 75 mover
	[ "$(in_doubt)" -eq 3 ]
}

@test "copies that are sent again over a new connection are reported" {
	for name in "$q" "$t"; do queue declare "$name"; done
	seq 3 | send -l -q "$q"
	spawn_proxy --silence 60.80
	spawn mover move -v --target-url "$through$past$vhost" "$q" "$t"
	queue wait -W 60 --messages 3 "$t"
	kill -KILL "$proxy_pid"
	expect_status 0 mover
	grep -q 'the connection to the target was lost, and 3 messages may have arrived twice' mover.err
	[ "$(in_doubt)" -eq 3 ]
}

@test "a source that stops answering ends the move, and its acks are in doubt" {
	need_control ctl vhosts
	queue declare --queue-type quorum "$q"
	queue declare "$t"
	seq 3000 | send -l -q "$q"
	spawn mover move --rate 20 --filter 'body~*' --delivery-limit 20 "$q" "$t"
	await 10 has_acked
	"$broker" ctl eval "sys:suspend('${VHOST}_$q')."
	await_log "cannot tell whether queue '$q' got the last [0-9]* acknowledgements: it does not answer\|moved twice" mover.err 90 || failed=1
	"$broker" ctl eval "sys:resume('${VHOST}_$q')."
	[ -z "${failed:-}" ]
	expect_status 75 mover 60
	[ "$(in_doubt)" -gt 0 ]
}

# Five dead letters of a queue that is full again.
fill_up() {
	queue declare "$q"
	queue declare --queue-type classic --max-length 1 --overflow reject-publish-dlx --dead-letter-exchange= \
		--dead-letter-routing-key "$q" "$t"
	send -q "$t" first
	seq 5 | send -l -q "$t" --retry-time 0 || true
	await_depth 30 5 "$q"
}

# The originals are all there, beside as many copies as move reported.
stops_and_counts() { # ARG...
	fill_up
	run -75 move "$@"
	[[ $output =~ "the full target dead-lettered "([0-9]+)" refused cop"(y|ies)" back to queue '$q'; the originals are there too" ]]
	added=${BASH_REMATCH[1]}
	await_depth 30 $((5 + added)) "$q"
	[ "$(receive -q "$q" --until-empty | sort -u)" = "$(seq 5)" ]
}

@test "refused copies that come back as dead letters stop the move" {
	stops_and_counts --to-origin "$q"
	[ "$added" -le 10 ]
}

@test "refused copies that come back as dead letters are counted with --retry-time 0" {
	stops_and_counts --retry-time 0 "$q" "$t"
	[ "$added" -le 5 ]
}

@test "refused copies that queue up behind the prefetch are counted, when the source has no dead letters yet" {
	queue declare "$q"
	queue declare --queue-type classic --max-length 0 --overflow reject-publish-dlx --dead-letter-exchange= \
		--dead-letter-routing-key "$q" "$t"
	seq 30 | send -l -q "$q"
	run -75 move -p 10 "$q" "$t"
	[[ $output =~ "the full target dead-lettered "([0-9]+)" refused copies" ]]
	await_depth 30 $((30 + BASH_REMATCH[1])) "$q"
}

# bats test_tags=slow
@test "a move that stops for a growing source fails, even if each refused copy has arrived since" {
	queue declare --queue-type classic "$q"
	queue declare --queue-type classic "$q.refused"
	fill "$t" 50 --queue-type classic --max-length 50 --overflow reject-publish-dlx --dead-letter-exchange= \
		--dead-letter-routing-key "$q.refused"
	seq 50 | send -l -q "$q" -H x-dead-reason=exit
	spawn m move --rate 1 "$q" "$t"
	await 60 holds 1 "$q.refused"
	queue purge "$t"
	await 60 holds 3 "$t"
	seq 101 200 | send -l -q "$q"
	expect_status 75 m
	grep -q -e "cannot finish moving queue '$q': it grew after the target refused copies" -e 'the target is full' m.err
}

@test "--retry-time 0 leaves time for a new channel after a routing key was looked up" {
	for name in "$q" "$t"; do queue declare "$name"; done
	queue bind "$q" amq.topic '#'
	seq -f '{"routing_key":"order.%g","payload":"x"}' 300 | send -J -e amq.topic
	move --retry-time 0 --rate 1000 "$q" "$t"
	[ "$(depth "$t")" -eq 300 ]
}

@test "--retry-time 0 sends once, so the neighbours of a full queue get one copy" {
	for name in "$q" "$q.healthy"; do queue declare "$name"; done
	queue declare --queue-type classic --max-length 0 --overflow reject-publish "$t"
	for name in "$t" "$q.healthy"; do queue bind "$name" amq.direct "$q"; done
	run -75 send -e amq.direct -r "$q" --retry-time 0 x
	send -q "$q" y
	run -75 move -e amq.direct --retry-time 0 "$q"
	[ "$(receive -q "$q.healthy" --until-empty)" = $'x\ny' ]
}

@test "a full queue does not end a sender that skips what is refused" {
	queue declare --queue-type classic --max-length 0 --overflow reject-publish "$t"
	run send -l -q "$t" --retry-time 0 --on-error=skip --reject-file rejects --rate 20 -v < <(seq 60)
	[[ $output == *' nacked=60 '* ]]
}

@test "a long queue is read by a consumer, unless that would delete it or wait for another one" {
	queue declare "$t"
	queue declare --queue-type classic --auto-delete "$q.auto"
	queue declare --queue-type classic --single-active-consumer "$q.single"
	queue declare --queue-type classic --max-length 5000 "$q"
	for name in "$q.auto" "$q.single" "$q"; do seq 1200 | send -l -q "$name"; done
	move "$q.auto" "$t"
	[ "$(depth "$q.auto")" = 0 ]
	spawn other worker -q "$q.single" -p 1 sleep 600
	await_consumers 30 1 "$q.single"
	move "$q.single" "$t"
	spawn mover move --rate 50 "$q" "$t"
	await_consumers 30 1 "$q"
	kill "$other_pid"
}

@test "the broker's reason for closing the connections is quoted" {
	need_control ctl vhosts
	for name in "$q" "$t"; do queue declare "$name"; done
	seq 3 | send -l -q "$q"
	spawn_proxy --silence 60.80
	spawn mover move --target-url "$through$vhost" -W 8 "$q" "$t"
	queue wait -W 60 --messages 3 "$t"
	"$broker" ctl close_all_connections -p "$VHOST" 'planned maintenance'
	await_end "$mover_pid"
	grep 'the source was interrupted: .*planned maintenance' mover.err
	grep 'the target was interrupted: .*planned maintenance' mover.err
}
