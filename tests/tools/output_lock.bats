# SPDX-License-Identifier: MIT
# A program keeps a POSIX lock on its output file that it has inherited, as from lckdo -e.
# shellcheck disable=SC2016,SC2154 # code for another shell; set by spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=lock$BATS_TEST_NUMBER
	echo old >out
}

lock='import fcntl, os, sys
fd = os.open("out", os.O_WRONLY)
fcntl.lockf(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)'

# The redirection comes before the lock, because the shell closes a descriptor of the file for it.
start_locked() { # OUTPUT COMMAND...
	spawn holder sh -c 'exec "$@" >>"$0"' "$1" python3 -c "$lock"'
os.set_inheritable(fd, True)
os.execvp(sys.argv[1], sys.argv[1:])' "${@:2}"
}

is_locked() {
	run -1 python3 -c "$lock"
	[[ $output == *BlockingIOError* ]]
}

receiver_keeps_lock() { # OUTPUT OPTION...
	send -q "$q" new
	start_locked "$1" receive -q "$q" "${@:2}"
	await_log '^new$' out
	is_locked
}

@test "a receiver keeps the lock under >>" { receiver_keeps_lock out; }
@test "a receiver keeps the lock with -o" { receiver_keeps_lock /dev/null -o out; }

@test "a resumed batch keeps the lock" {
	queue declare "$q"
	spawn server rpc-server -q "$q" -c 2 cat
	echo a >in
	rpc-call -q "$q" -l -f in --checkpoint state --reject-file failed -W 60 >>out
	printf 'b\nunanswered\n' >>in
	start_locked out rpc-call -q "$q" -l -f in --checkpoint state --reject-file failed -W 60
	await_log '^b$' out
	is_locked
}

@test "a worker keeps the lock on its job log" {
	send -q "$q" a
	start_locked /dev/null worker -q "$q" --joblog out --joblog-format json true
	await_log seq out
	is_locked
}

@test "no descriptor keeps a rotated output file on the disk" {
	[ "$(id -u)" = 0 ] && [ -d /proc/self/fd ] || skip "only root can list the descriptors of our programs"
	send -q "$q" a
	spawn receiver receive -q "$q" -o out
	await_log '^a$' out
	mv out out.1
	touch out
	send -q "$q" b
	await_log '^b$' out
	[ -n "$(find "/proc/$receiver_pid/fd" -lname '*/out')" ]
	[ -z "$(find "/proc/$receiver_pid/fd" -lname '*/out.1')" ]
}
