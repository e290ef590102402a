# SPDX-License-Identifier: MIT
# An NFS client renames an open file that is deleted. These cases do the same on a local file system.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export queue=nfs_$BATS_TEST_NUMBER
	hidden=.nfs00000000012c5f1b00000001
}

# Starts a command line that writes two of the queue's messages to ./log, and gives it the first.
start() { # WORDS
	rm -f log
	put one
	spawn r bash -c "exec $1 >>log"
	await_log '^one$' log
}

@test "a standard output that NFS has hidden is 74, and the next message stays in the queue" {
	for option in '' --no-sync; do
		start "receive -q $queue -c 2 $option"
		mv log "$hidden"
		put two
		expect_status 74 r
		grep -F 'cannot write standard output: its file was deleted' r.err
		receive -q "$queue" --until-empty | grep -x two
	done
}

@test "a similar name, or a hidden file that has another link, is not deleted" {
	for change in 'mv log .nfs-notes' 'mv log .nfs' "mkdir ${hidden}0 && mv log ${hidden}0" \
		"ln log kept && mv log $hidden"; do
		start "receive -q $queue -c 2"
		eval "$change"
		put two
		expect_status 0 r
	done
}

@test "a worker warns of a standard output that NFS has hidden" {
	start "worker -q $queue -c 2 awk 1"
	mv log "$hidden"
	put two
	expect_status 0 r
	grep -F 'the file of standard output was deleted' r.err
}

@test "move --discard keeps the messages whose file NFS has hidden" {
	put a
	run -74 move --discard=log --judge "mv log $hidden" "$queue"
	[[ $output == *"cannot write file 'log': it was deleted"* ]]
	[ "$(receive -q "$queue" --until-empty)" = a ]
}
