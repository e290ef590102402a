# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What the programs say when they drop a connection on which the broker confirms nothing.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=no_confirm_$BATS_TEST_NUMBER t=no_confirm_$BATS_TEST_NUMBER.target
	for name in "$q" "$t"; do declare_queue "$name"; done
	"${CC:-cc}" -shared -fPIC -o clock.so "$tests/preload/late_clock.c"
	spawn_proxy --silence 60.80
}

spawn_subject() { # PROGRAM ARG...
	spawn subject env ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=./clock.so "$1" --heartbeat 600 "${@:2}"
}

# Advances the subject's clock past the 30 s for a confirm, and interrupts its wait.
pass_minute() {
	printf x >>minutes
	kill -CHLD "$subject_pid"
}

# bats test_tags=slow
@test "a reply that is never confirmed gets a warning, and is given up without blaming the connection" {
	spawn_subject rpc-server -u "$through$vhost" -q "$q" cat
	peer publish '' "$q" x "{\"reply_to\": \"$t\"}"
	await_log "the reply to '$t' has waited for 5 s" subject.err
	pass_minute
	await_depth 60 2 "$t"
	pass_minute
	await_log "cannot send the reply to '$t': it was sent twice, and the broker did not confirm it; acknowledging" subject.err
	run -1 grep lost subject.err
}

@test "move names the missing confirm as the cause of its duplicates" {
	send -q "$q" x
	spawn_subject move --target-url "$through$past$vhost" "$q" "$t"
	await_depth 60 1 "$t"
	pass_minute
	expect_status 0 subject
	grep 'the target did not confirm in time, and 1 message may have arrived twice' subject.err
}

# The caller does not catch SIGCHLD, so this takes the real 30 s.
# bats test_tags=slow
@test "a caller whose request is never confirmed says that it dropped the connection" {
	run -75 rpc-call -u "$through$vhost" -q "$q" -W 50 x
	[[ $output == *"dropped the connection before queue '$q' replied, "*'timed out waiting for a confirm' ]]
}
