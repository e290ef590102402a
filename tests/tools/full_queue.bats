#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Senders and forwarding workers beside a full queue that refuses messages, mostly without a time limit for retries.
# shellcheck disable=SC2016,SC2154 # code for eval; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# The queue $x.all gets every message that is sent to the topic exchange $x.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=full_$BATS_TEST_NUMBER
	exchange declare "$x" topic --durable
	queue declare "$x.all"
	queue bind "$x.all" "$x" '#'
}

declare_full() { # NAME PATTERN
	queue declare "$x.$1" --max-length 1 --overflow reject-publish
	send -q "$x.$1" first
	queue bind "$x.$1" "$x" "$2"
}

lines_for() { seq "$2" | sed "s/^/$1:/"; } # KEY COUNT

@test "a worker holds a failed job until the full queue of --dead-letter has room" {
	declare_full dead unused
	send -q "$x" job
	spawn w worker -q "$x" --attempts 1 --dead-letter "queue:$x.dead" false
	await_log 'rejects messages, and may be full' w.err
	[ "$(receive -q "$x.dead" -c 2 -W 60 | xargs)" = 'first job' ]
}

# bats test_tags=timing
@test "a full queue does not multiply the messages of the other queues" {
	declare_full stuck '#'
	lines_for key 100 >same
	seq 100 | sed 's/.*/&:&/' >distinct
	run -75 send -e "$x" -K : --keep-trying -W 3 <same
	run -75 send -e "$x" -K : --keep-trying -W 3 <distinct
	await 10 holds 200 "$x.all"
	[ "$(depth "$x.all")" -le 210 ]
}

@test "keys that no full queue refuses keep flowing, each message once" {
	declare_full stuck stuck
	queue declare "$x.healthy"
	queue bind "$x.healthy" "$x" healthy
	{ lines_for stuck 500 && lines_for healthy 3000; } >input
	spawn s sh -c 'exec send -e "$1" -K : --keep-trying <input' - "$x"
	await_depth 60 3000 "$x.healthy"
	[ "$(receive -q "$x.healthy" --until-empty)" = "$(seq 3000)" ]
	[ "$(depth "$x.all")" -le 3520 ]
}

@test "a key whose queue drains does not wait behind one whose queue stays full" {
	declare_full stuck stuck
	declare_full drained drained
	{ lines_for stuck 500 && lines_for drained 20; } >input
	spawn s sh -c 'exec send -e "$1" -K : --keep-trying <input' - "$x"
	await 60 holds 520 "$x.all"
	receive -q "$x.drained" -c 21 -W 2m >got
	[ "$(sort -n got)" = "$(echo first && seq 20)" ]
}

@test "a full queue serves as back pressure, and gets each line once" {
	declare_full narrow '#'
	spawn r receive -q "$x.narrow" -c 301 --prefetch 1
	seq 300 | send -l -e "$x" --keep-trying -W 2m
	expect_status 0 r
	[ "$(sort -n r.out)" = "$(echo first && seq 300)" ]
}

@test "lines that a full queue has refused several times arrive in their order" {
	queue declare "$x.bytes" --arg x-max-length-bytes:int=100 --overflow reject-publish
	send -q "$x.bytes" "$(printf %100s full)"
	queue bind "$x.bytes" "$x" '#'
	spawn s sh -c 'seq 12 | send -l -e "$1" --keep-trying' - "$x"
	await 60 holds 15 "$x.all"
	receive -q "$x.bytes" -c 13 -W 2m >got
	expect_status 0 s
	[ "$(tail -n +2 got)" = "$(seq 12)" ]
}

# bats test_tags=slow
@test "a queue that recovers waits about a second for each key of one that stays full" {
	declare_full stuck 'stuck.*'
	declare_full drained drained
	{ seq 16 | sed 's/.*/stuck.&:&/' && lines_for drained 1; } >input
	spawn s sh -c 'exec send -e "$1" -K : --keep-trying <input' - "$x"
	await 60 holds 18 "$x.all"
	[ "$(receive -q "$x.drained" -c 2 -W 90 | xargs)" = 'first 1' ]
}

# The target has room for five lines, and its reader takes one at a time.
forward_through_bound() { # TYPE OPTION...
	queue declare "$x.next" --queue-type "$1" --max-length 5 --overflow reject-publish
	seq 0 10 90 | work-publish -q "$x" -l
	spawn stage worker -q "$x" --attempts 1 --until-done --forward-lines "$x.next" "${@:2}" \
		-- sh -c 'n=$(cat); echo "$n" >>runs; seq $((n + 1)) $((n + 10))'
	await 60 holds 5 "$x.next"
	receive -q "$x.next" -c 100 --prefetch 1 -W 2m >got
	expect_status 0 stage
	[ "$(sort -n runs)" = "$(seq 0 10 90)" ]
	[ "$(depth "$x.next")" -eq 0 ]
}

@test "a full target slows a stage down, which runs each job and forwards each line once" {
	forward_through_bound quorum -P 4
	[ "$(sort -n got)" = "$(seq 100)" ]
}

@test "with --order-by, the lines of a stage pass a full target in their order" {
	forward_through_bound classic -P 4 --order-by routing-key
	[ "$(<got)" = "$(seq 100)" ]
}

# The queue takes two of six lines, and one more if the arguments take a message out of it.
send_to_bounded() { # COMMAND...
	queue declare "$x" --queue-type classic --max-length 2 --overflow reject-publish
	seq 6 >input
	spawn sender send -v -q "$x" -l -f input --retry-time 4
	await_log 'its node is down; retrying$' sender.err
	"$@"
	expect_status 75 sender
}

# bats test_tags=timing
@test "a sender that gives up on a draining queue suggests --window 1, which succeeds" {
	send_to_bounded receive -q "$x" -c 1
	grep 'refused 3 of 6 messages, .*; it took others meanwhile, so try --window 1; a new run repeats up to 3 messages$' sender.err
	spawn reader receive -q "$x" -c 8
	send -q "$x" -l -f input --window 1
	expect_status 0 reader
	tail -n 6 reader.out | cmp - input
}

# bats test_tags=timing
@test "a queue that stays full gets no advice about the window" {
	send_to_bounded true
	grep 'refused 4 of 6 messages, the first is line 3 of input$' sender.err
}
