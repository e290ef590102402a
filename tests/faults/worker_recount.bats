# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --count when an ack is lost with the connection.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

run_twice() { # OPTION...
	cd "$BATS_TEST_TMPDIR" || return
	send -q recount 1
	spawn_proxy
	# The first job stalls the connection, so its ack never arrives. The proxy's threads stop one by one.
	spawn worker worker -u "$through$past$vhost" --heartbeat 1 -q recount -p 1 "$@" -- \
		sh -c "kill -STOP $proxy_pid; while grep -qv ') T ' /proc/$proxy_pid/task/*/stat; do :; done; awk 1"
	expect_status 75 worker
	[ "$(cat worker.out)" = $'1\n1' ]
	grep -F '1 of the 2 finished messages may be duplicates' worker.err
}

@test "a count that is met by running a message twice is status 75" {
	run_twice -c 2
}

@test "the 75 of a message that ran twice outranks the 1 of a count that is not met" {
	run_twice -c 3 -W 15
}
