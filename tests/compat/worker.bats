#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What the worker of d2c89ad did right, and 0.3.0 did not.
# shellcheck disable=SC2154 # assigned by run
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=compat_worker_$BATS_TEST_NUMBER
}

@test "a torn last line of a --once file is not taken for a shorter id" {
	for torn in "$queue\\t1" "$queue\\t1\\0\\0\\0" "${queue:0:3}"; do
		printf '# queues and message-ids of what worker --once has done\n%s\t7\n%b' "$queue" "$torn" >state
		for id in 7 1; do work-publish -q "$queue" --message-id $id "job $id"; done
		run -0 --separate-stderr worker -q "$queue" -c 2 --once state cat
		[ "$output" = "job 1" ]
		[[ $stderr == *"the last line of 'state' has no newline and may be incomplete, so it is removed"* ]]
		[ "$(tail -n +2 state)" = "$queue	7"$'\n'"$queue	1" ]
	done
}
