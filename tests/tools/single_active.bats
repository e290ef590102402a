# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The prefetch on a queue with a single active consumer.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; variables of spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=single_active_$BATS_TEST_NUMBER
}

backlog() { # TYPE COUNT
	q=$q.$1
	queue declare --single-active-consumer --queue-type="$1" "$q"
	seq "$2" | send -q "$q" -l
}

@test "of two receivers that start together, one gets all messages" {
	spawn_proxy --delay 0.2
	for type in classic quorum; do
		backlog $type 200
		spawn "a_$type" receive -q "$q" -u "$through$vhost"
		spawn "b_$type" receive -q "$q" -u "$through$vhost"
		await 60 grep -qx 200 {a,b}_$type.out
		seq 200 | cmp - "$(grep -lx 200 {a,b}_$type.out)"
	done
}

@test "a later standby does not take over from a receiver with --count" {
	backlog quorum 50
	spawn_proxy --delay 0.5
	spawn first receive -q "$q" -u "$through$vhost" -c 12
	await_consumers 60 1 "$q"
	spawn standby receive -q "$q"
	expect_status 0 first
	seq 12 | cmp - first.out
}

# bats test_tags=timing
@test "--count is met within --timeout although the reader is slow" {
	backlog quorum 50
	mkfifo fifo
	spawn recv sh -c 'exec receive -q "$0" -c 10 -W 2 >fifo' "$q"
	while read -r line; do
		echo "$line"
		((line > 3)) || sleep 1
	done <fifo >got
	expect_status 0 recv
	seq 10 | cmp - got
}

# bats test_tags=timing
@test "a change of a receiver's prefetch is no idle time" {
	spawn_proxy --delay 0.2
	for count in 50 300; do
		backlog classic $count
		receive -q "$q" -u "$through$vhost" --idle-timeout 1 >got
		seq $count | cmp - got
	done
}

# bats test_tags=timing
@test "a change of a worker's prefetch is no idle time" {
	spawn_proxy --delay 0.2
	backlog classic 20
	worker -q "$q" -u "$through$vhost" --idle-timeout 1 awk 1 >got
	seq 20 | cmp - got
}

@test "a move that loses its turn to a standby gives 1, and with a fixed prefetch keeps it" {
	spawn_proxy --delay 0.2
	for row in '1' '0 --prefetch=100'; do
		read -r expected option <<<"$row"
		backlog quorum 50
		queue declare "$q.to"
		spawn "move$expected" move ${option:+"$option"} -u "$through$vhost" "$q" "$q.to"
		await_consumers 60 1 "$q"
		spawn "standby$expected" worker -q "$q" -p 100 --grace 0 -- sleep 600
		expect_status "$expected" "move$expected"
	done
	grep -q 'another consumer has taken over, probably as its single active consumer' move1.err
}

@test "a move from a single active consumer's queue without a standby gives 0" {
	backlog quorum 50
	queue declare "$q.to"
	move --until-done "$q" "$q.to"
	get_pika "$q.to" 50 | cmp - <(seq 50)
}
