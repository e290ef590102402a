# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Programs under a memory limit. Linux does not enforce ulimit -m, so the cases can see how much is used.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=memory_$BATS_TEST_NUMBER
	warning='warning: messages take more than half of the memory limit of 4 MiB; raise the limit'
	export ASAN_OPTIONS=${ASAN_OPTIONS:-}:quarantine_size_mb=1:malloc_context_size=0
}

send_bodies() { # COUNT SIZE ARG...
	local i
	for ((i = 1; i <= $1; i++)); do printf '%0*d\n' "$2" "$i"; done >sent
	send -l "${@:3}" <sent
}

limited() { (ulimit -m 4096 && exec "$@"); }                              # COMMAND...
mebibytes() { awk "/^$1/ { print int(\$2 / 1024) }" "/proc/$2/status"; } # FIELD PID
has_resident() { [ "$(mebibytes VmRSS "$recv_pid")" -ge "$1" ]; }         # MIB

# With a limit of 48 MiB and a stalled reader, the receiver grows by an amount in this range, and then prints all.
expect_read_ahead() { # LEAST_MIB MOST_MIB ARG...
	local before
	mkfifo fifo
	exec 7<>fifo
	spawn recv bash -c 'ulimit -m 49152; exec receive "$@" >fifo' - -F '%s\n' -c 61 "${@:3}"
	await 10 send -e amq.direct -r "$q" first 2>/dev/null
	read -r -t 60 _ <&7
	before=$(mebibytes VmRSS "$recv_pid")
	send_bodies 60 1000000 -e amq.direct -r "$q"
	await 10 has_resident $((before + $1))
	sleep 3 # for any further growth
	echo "from $before to $(mebibytes VmRSS "$recv_pid") MiB"
	run ! has_resident $((before + $2))
	timeout 60 head -n 60 <&7 | cmp - sent
	expect_status 0 recv
	[ ! -s recv.err ]
}

# bats test_tags=slow
@test "a receiver reads ahead a quarter of the memory limit" {
	queue declare --queue-type quorum "$q"
	queue bind "$q" amq.direct "$q"
	expect_read_ahead 12 24 -q "$q"
}

# bats test_tags=slow
@test "a receiver reads ahead half of the memory limit from a temporary queue" {
	expect_read_ahead 24 44 -e amq.direct -r "$q"
}

@test "a worker has a batch in its own memory once, and the job's input is a file" {
	local before
	queue declare "$q"
	spawn work worker -q "$q" --batch 100,5m sh -c 'test -f /dev/stdin && cmp - sent && echo same'
	await_consumers 10 1 "$q"
	before=$(mebibytes VmHWM "$work_pid")
	send_bodies 100 300000 -q "$q"
	await_log same work.out
	[ $(($(mebibytes VmHWM "$work_pid") - before)) -lt 50 ]
}

# bats test_tags=core
@test "a batch stays in the queue if its input file cannot be written" {
	send_bodies 3 100000 -q "$q"
	run -71 bash -c "trap '' XFSZ; ulimit -f 150; exec worker -q $q -c 3 --batch 3,5m touch ran"
	[ "${lines[0]}" = 'worker: cannot run touch: File too large' ]
	[ ! -e ran ]
	await_depth 10 3 "$q"
}

@test "the warning counts a batch's input file, and names --batch" {
	send_bodies 30 100000 -q "$q"
	run -0 limited worker -q "$q" -c 30 --batch 15,5m -p 15 true
	[ "$output" = "worker: $warning, or lower --batch or --prefetch" ]
}

@test "a worker warns once of its prefetched messages, before any job has ended" {
	send_bodies 30 100000 -q "$q"
	spawn work bash -c 'ulimit -m 4096; exec worker "$@"' - -q "$q" -P 8 --order-by routing-key --until-empty \
		sh -c 'until [ -e go ]; do sleep 0.1; done'
	await_log 'memory limit' work.err
	touch go
	expect_status 0 work
	[ "$(grep memory work.err)" = "worker: $warning, or lower --prefetch" ]
}

@test "a worker warns of the failed messages that it holds for --dead-letter=broker" {
	send_bodies 30 100000 -q "$q"
	spawn work bash -c 'ulimit -m 4096; exec worker "$@"' - -q "$q" --dead-letter=broker --delays 1m --until-done false
	await_log 'memory limit' work.err
}

@test "a resident worker warns of its prefetched messages" {
	send_bodies 30 100000 -q "$q"
	spawn work bash -c 'ulimit -m 4096; exec worker "$@"' - -q "$q" -p 30 --resident sh -c 'exec cat >/dev/null'
	await_log "$warning, or lower --prefetch" work.err
}

# Each job turns its number into 1 MB.
# bats test_tags=slow
@test "a stage does not pile up outputs before a full target" {
	local before
	fill "$q.next" 1 --queue-type classic --max-length 1 --overflow reject-publish
	spawn work bash -c 'ulimit -m 49152; exec worker "$@"' - -q "$q" -P 2 --prefetch 100 --forward "$q.next" \
		-I {} -- sh -c 'echo "$0" >>runs; printf %01000000d "$0"' {}
	await_consumers 10 1 "$q"
	before=$(mebibytes VmHWM "$work_pid")
	seq 100 | work-publish -q "$q" -l
	await_log 'starting no job' work.err
	echo "$(wc -l <runs) jobs, from $before to $(mebibytes VmHWM "$work_pid") MiB"
	[ "$(wc -l <runs)" -le 30 ]
	[ $(($(mebibytes VmHWM "$work_pid") - before)) -lt 24 ]
}

@test "the warning counts an output that is being forwarded, which is forwarded even above the limit" {
	send -q "$q" job
	run -0 limited worker -q "$q" -c 1 --forward "$q.next" -- printf %05000000d 1
	[[ $output == *"worker: "*": $warning"* ]]
	[ "$(receive -q "$q.next" -c 1 -F %S)" -eq 5000000 ]
}

# bats test_tags=oldbroker
@test "a peek warns of the messages that it keeps because of their delivery limit" {
	queue declare --queue-type quorum "$q"
	limits_classic || skip "since 4.3 a peek does not count against the delivery limit"
	send_bodies 30 100000 -q "$q"
	run -0 limited receive -q "$q" --peek --delivery-limit 2 -F '%S\n'
	[[ $output != *memory* ]]
	await_depth 10 30 "$q"
	run -0 limited receive -q "$q" --peek --delivery-limit 2 -F '%S\n'
	[[ $output == *"receive: $warning, or lower --prefetch"* ]]
}

@test "messages that are done no longer count" {
	send_bodies 48 200000 -q "$q"
	queue declare "$q.next"
	run -0 limited worker -q "$q" -c 12 -p 2 --forward "$q.next" cat
	[ -z "$output" ]
	run -0 limited worker -q "$q" -c 12 -p 2 true
	[ -z "$output" ]
	run -0 limited worker -q "$q" -c 12 -p 2 --batch 2 true
	[ -z "$output" ]
	run -0 limited receive -q "$q" -c 12 --transform "wc -c"
	[[ $output != *memory* ]]
}

@test "a message above the limit is still sent, peeked at and moved" {
	limited bash -c "printf '%05000000d\n' 1 2 3 | tee sent | send -l -q $q --reject-file rejected"
	queue declare "$q.to"
	limited move "$q" "$q.to"
	limited receive -q "$q.to" --peek | cmp - sent
}

@test "the backlog of a slow move stays too small for the warning" {
	send_bodies 40 100000 -q "$q"
	run -0 limited move --discard --rate 40 --prefetch 40 "$q"
	[[ $output != *"$warning"* ]]
	await_depth 10 0 "$q"
}

# bats test_tags=slow
@test "move tests its undecided messages again up to half of the limit, and leaves the others" {
	{ printf '{"order_id":"%0100000d"}\n' {1..30} && echo '{"order":1}'; } | send -l -q "$q"
	limited move --discard --filter '!.order' "$q"
	await_depth 10 $((31 - 21)) "$q"
}

# bats test_tags=slow
@test "a scan's page is a quarter of the limit" {
	send_bodies 100 100000 -q "$q" --queue-type quorum
	spawn_proxy --trace trace
	limited receive -u "$through$vhost" -q "$q" --peek | cmp - sent
	[ "$(grep -c subscribed trace)" -ge 10 ]
}

# After a record for a full queue, so many records for another queue are sent before the full one has room.
expect_passing() { # LEAST MOST COUNT SIZE OPTION...
	fill "$q.full" 1 --arg x-max-length:int=1 --arg x-overflow=reject-publish
	queue declare "$q"
	queue bind "$q" amq.direct "$q"
	queue bind "$q.full" amq.direct "$q.full"
	{ echo "$q.full:x" && seq -f "$q:%0$4.0f" "$3"; } >sent
	spawn sender bash -c 'ulimit -m 4096; exec send "$@"' - -e amq.direct -l -K : -f sent --keep-trying "${@:5}"
	await 10 holds "$1" "$q"
	sleep 2 # for any further records
	[ "$(depth "$q")" -le "$2" ]
	queue purge "$q.full"
	expect_status 0 sender
	await_depth 10 "$3" "$q"
}

# bats test_tags=slow
@test "a sender keeps an eighth of the limit for its reject file" {
	expect_passing 6 6 30 100000 --reject-file rejected
}

# bats test_tags=slow
@test "a sender keeps an eighth of the limit in entries for the records after a refused one" {
	expect_passing 10000 19000 20000 1
}
