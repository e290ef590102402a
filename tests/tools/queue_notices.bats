# shellcheck shell=bash disable=SC2154 # spawn_turns assigns them
# SPDX-License-Identifier: MIT
# queue: what delete reports on a terminal, and why a wait has no answer.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=notices_$BATS_TEST_NUMBER
}

@test "delete reports lost messages and a missing queue, on a terminal only" {
	seq 2 | send -l -q "$q"
	run -0 on_terminal "queue delete --force $q"
	[ "$output" = "queue delete: deleted queue '$q' and its 2 messages" ]
	run -0 on_terminal "queue delete $q"
	[ "$output" = "queue delete: nothing was deleted: there is no queue '$q'" ]
	run -0 queue delete "$q"
	[ -z "$output" ]
}

@test "a wait that times out without a connection does not report a stale state" {
	spawn_turns
	spawn waiter queue wait -W 4 -u "$url" "$q"
	await_log "$q" turns.out
	kill "$turns_pid"
	expect_status 69 waiter
	grep -q "timed out after 4 s: cannot ask about queue '$q': ." waiter.err
}
