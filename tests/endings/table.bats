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

play() { # [PATTERN...]
	run -0 "$tests/endings/play.py" "$@" 3>&- || { echo "$output"; false; }
	echo "# $output" >&3
}

# bats test_tags=timing
@test "a sender that gets SIGTERM loses no message" {
	play '--spool .*: Refusing, TERM' '--reject-file F: Working, TERM'
}

# bats test_tags=timing
@test "a consumer with --until-done that gets SIGTERM loses no message, and exits with 1" {
	play '--until-done.*: Working, TERM' '^worker -e .*--until-done.*: Silent, TERM'
}

@test "a late run is counted, and its messages are accounted for" {
	cd "$BATS_TEST_TMPDIR"
	install /dev/stdin work-publish <<-END
		#!/bin/sh
		mkdir "$PWD/late\$LATE_STATUS" 2>/dev/null || exec "$(command -v work-publish)" "\$@"
		echo timed out >&2
		exit "\$LATE_STATUS"
	END
	cell='^work-publish -q Q msg-00: Silent, TERM'
	LATE_STATUS=69 PATH=$PWD:$PATH run -0 "$tests/endings/play.py" "$cell"
	[[ $output == '0 of 1 cells failed; 1 late runs were repeated'* ]]
	LATE_STATUS=0 PATH=$PWD:$PATH run -1 "$tests/endings/play.py" "$cell"
	[[ $output == *'0 sent and 0 spooled'* ]]
}

# bats test_tags=slow
@test "every program ends as the table says, in each phase and for each way to stop it" {
	play
}
