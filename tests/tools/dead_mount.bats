# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Network mounts whose server is gone, as tests/preload/dead_mount.c imitates them.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"${CC:-cc}" -D_GNU_SOURCE -shared -fPIC -o "$BATS_FILE_TMPDIR/mount.so" "$tests/preload/dead_mount.c"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=mount$BATS_TEST_NUMBER
	follow=(send -q "$q" -l --checkpoint state)
	mkdir -p logs/app
	echo 1 >logs/app/a.log
}

teardown() { end_spawned; }

EACCES=13 ENOTCONN=107 EHOSTDOWN=112

# Sets $mount to the words that run a command beside such a mount.
break_mount() { # CALL ERRNO
	mount=(env "ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0" "LD_PRELOAD=$BATS_FILE_TMPDIR/mount.so"
		"DEAD_CALL=$1" "DEAD_ERRNO=$2")
}

blames() { # PATH
	echo "send: cannot read '$1' in the search for 'logs/*/*.log': Transport endpoint is not connected;" \
		'if it is no part of the log, give --file a narrower glob'
}

@test "receive does not append to a file whose end it cannot read as the host is down" {
	send -q "$q" m
	printf cut >dead.out
	break_mount pread "$EHOSTDOWN"
	run ! "${mount[@]}" receive -q "$q" -c 1 -o dead.out
	[[ $output == "receive: cannot "*"'dead.out': Host is down" ]]
	[ "$(<dead.out)" = cut ]
	receive -q "$q" -c 1 -W 60 -o dead.out
	[ "$(<dead.out)" = $'cut\nm' ]
}

@test "receive still appends to a file that it may only write" {
	send -q "$q" m
	echo old >dead.out
	break_mount pread "$EACCES"
	run -0 "${mount[@]}" receive -q "$q" -c 1 -o dead.out
	[ -z "$output" ]
	[ "$(<dead.out)" = $'old\nm' ]
}

@test "a follower names the path at which its search fails, and goes on with a narrower glob" {
	"${follow[@]}" -f 'logs/*/*.log' --follow=once
	echo 2 >>logs/app/a.log
	mkdir logs/dead
	echo other >logs/dead/dead.log
	for fault in stat:logs/dead opendir:logs/dead/. pread:logs/dead/dead.log; do
		break_mount "${fault%:*}" "$ENOTCONN"
		run -66 "${mount[@]}" "${follow[@]}" -f 'logs/*/*.log' --follow=once
		[ "$output" = "$(blames "${fault#*:}")" ]
	done
	run -0 "${mount[@]}" "${follow[@]}" -f 'logs/a*/*.log' --follow=once
	[ -z "$output" ]
	[ "$(receive -q "$q" --until-empty)" = "$(seq 2)" ]
}

@test "a mount that fails later is named too, and not the file that was being read" {
	break_mount stat "$ENOTCONN"
	declare_queue "$q"
	spawn sender "${mount[@]}" "${follow[@]}" -f 'logs/*/*.log' --follow
	await_depth 10 1 "$q"
	mkdir logs/dead
	expect_status 74 sender
	[ "$(head -n 1 sender.err)" = "$(blames logs/dead)" ]
}

@test "a follower passes by a match that it may not examine, or whose host is down" {
	mkdir logs/dead
	for error in "$EACCES" "$EHOSTDOWN"; do
		break_mount stat "$error"
		run -0 "${mount[@]}" "${follow[@]}" -f 'logs/*/*.log' --follow=once
		[ -z "$output" ]
	done
	[ "$(depth "$q")" = 1 ]
}
