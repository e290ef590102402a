# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Runs that a signal or a time limit cuts short. expected.md states how each must end.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	[ -e /proc/self/status ] || skip "needs /proc to tell whether a program has seen a signal"
	need_steady_broker
}

play() { "$tests/endings/play.py" "$@" 3>&-; } # [PATTERN...]

@test "a sender that gets SIGTERM loses no message" {
	play '--spool .*: Refusing, TERM' '--reject-file F: Working, TERM'
}

@test "a consumer with --until-done that gets SIGTERM loses no message, and exits with 1" {
	play '--until-done.*: Working, TERM' '^worker -e .*--until-done.*: Silent, TERM'
}

# bats test_tags=slow
@test "every program ends as the table says, in each phase and for each way to stop it" {
	play
}
