# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A search says when consumers may hold what it looks for, and never takes its own subscriptions for such consumers.
# shellcheck disable=SC2030,SC2031,SC2086,SC2154 # words; variables of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_consumers_$BATS_TEST_NUMBER
	queue declare "$q.target"
	target=$q.target
}

# A consumer holds 1 to 3, and 4 to 10 are ready.
beside_consumer() { # TYPE
	q=$q.$1
	fill "$q" 10 --queue-type="$1"
	spawn holder worker -q "$q" -P 3 -p 3 sleep 600
	await_depth 30 7 "$q"
	peek="receive -q $q --peek --delivery-limit 20" move="move --delivery-limit 20 $q $target"
	held="warning: messages that the consumers of queue '$q' are working on were not examined"
}

@test "a scan that selects says in one line that consumers hold messages" {
	for type in classic quorum; do
		beside_consumer $type
		for scan in "$peek --filter body=2" "$peek --judge false" "$move --filter body=2" "$move --judge false" \
			"$move --dry-run --filter body=2" "$move --filter body=9"; do
			await_depth 30 7 "$q"
			run -0 $scan
			[ "$output" = "${scan%% *}: $held" ]
		done
		run -1 $peek --filter body=2 -c 1
		[[ $output == *"$held"*"no message matched"* ]]
	done
}

@test "a plain peek or dry run says so too, and a plain drain does not" {
	beside_consumer classic
	for scan in "$peek" "$move --dry-run"; do
		run -0 --separate-stderr $scan
		[ "$stderr" = "${scan%% *}: $held" ]
		await_depth 30 7 "$q"
	done
	run -0 --separate-stderr receive -q "$q" --until-empty
	[ -z "$stderr" ]
	run -0 $peek --until-done
	[ "$output" = "receive: $held" ]
}

@test "a scan that -c has ended is silent" {
	beside_consumer classic
	run -0 $peek --filter body=5 -c 1
	[ "$output" = 5 ]
	await_depth 30 7 "$q"
	run -0 $move --filter body=5 -c 1
	[ -z "$output" ]
}

@test "a scan's own subscriptions do not count" {
	queue declare --queue-type=quorum "$q"
	for count in 1 2 6 22 100; do
		seq $count | send -l -q "$q"
		run -0 receive -q "$q" --peek --delivery-limit 20 --filter body=0
		[ -z "$output" ]
		await_depth 30 $count "$q"
		run -0 move --delivery-limit 20 --filter 'body~*' "$q" "$target"
		[ -z "$output" ]
	done
}

# A quorum queue counts each basic.get as a consumer until it has applied the ack.
# bats test_tags=oldbroker
@test "a move's own gets do not count on a quorum queue whose long name hides its type" {
	q=$q.$(printf %0150d 0)
	queue declare --queue-type=quorum "$q"
	for count in 1 2 6; do
		seq $count | send -l -q "$q"
		run -0 move --delivery-limit 20 --filter 'body~*' "$q" "$target"
		[ -z "$output" ]
	done
	await_depth 30 9 "$target"
}
