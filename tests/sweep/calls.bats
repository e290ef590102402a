# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Each system call of a run fails, or meets a signal, in turn. play.py explains the names of the cells.

bats_require_minimum_version 1.5.0
load ../broker

# A sanitizer makes system calls of its own, and aborts if they fail.
setup_file() {
	new_vhost
	build_plain send receive worker move queue spool rpc-call expect
}

setup() {
	strace -qq -o /dev/null -e inject=chdir:error=EIO sh -c '! cd /' 2>/dev/null ||
		skip "strace cannot trace or inject faults here"
}

play() { # [OPTION...] [PATTERN...]
	run -0 "$tests/sweep/play.py" "$@" 3>&- || { echo "$output"; false; }
}

show_counts() { printf '# %s\n' "${lines[@]}" >&3; }

# bats test_tags=slow
@test "receive keeps the content of its file if it cannot examine the file" {
	play 'receive:EIO:*stat*:out:*' 'receive:EIO:pread64:out:*'
}

# bats test_tags=slow
@test "a sender keeps its checkpoint if it cannot examine the checkpoint or the input" {
	play 'usage-error:EIO:*stat*:state:*' 'resume:EIO:*stat*:in:*'
}

# bats test_tags=slow
@test "rpc-call does not take its batch for finished if it cannot examine the input" {
	play 'rpc-resume:EIO:*stat*:in:*'
}

# bats test_tags=slow
@test "a follower ends although the handle of an archive is stale" {
	play 'follow:ESTALE*:read:log.2.gz:*'
}

# bats test_tags=slow
@test "the line on a failed read or save of a checkpoint names the true cause" {
	play 'resume:EIO:read:state:*' 'resume:ESTALE:*stat*:state:*' 'resume:ESTALE:pread64:in:*'
}

# bats test_tags=slow
@test "the line on a file of --once or --discard that cannot be examined names the true cause" {
	play 'once:EIO:*stat*:state:*' 'discard:EIO:*stat*:saved:*'
}

# bats test_tags=slow
@test "a flush that gets SIGTERM in its first round trips awaits its confirms" {
	play 'flush:TERM:send*'
}

# bats test_tags=slow
@test "the sweep fails for a lost message, and for a pattern that reaches no call" {
	cd "$BATS_TEST_TMPDIR"
	install /dev/stdin move <<-END
		#!/bin/sh
		receive -q "\$Q" -c 1 && exec "$(command -v move)" "\$@"
	END
	PATH=$PWD:$PATH run -1 "$tests/sweep/play.py" move
	[[ $output == *"lost or damaged messages: ['m2', 'm3', 'm4']"* ]]
	run -1 "$tests/sweep/play.py" 'move:EIO:write:missing:1'
	[[ $output == 'move: no cells'* ]]
}

# bats test_tags=slow
@test "the sweep fails for a wrong cause, for too many duplicates, and for a crash or loss at another call" {
	"$tests/sweep/self_test.py"
}

# bats test_tags=slow,weekly
@test "no error or signal at a stored file loses a message" {
	play --quick
	show_counts
}

# bats test_tags=soak
@test "no error or signal at any system call loses a message" {
	play --jobs 16
	show_counts
}
