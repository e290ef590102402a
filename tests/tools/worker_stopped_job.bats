#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Jobs that a signal or the terminal has stopped.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

reports_stopped() { # WORKER-ARGUMENT...: the job writes the number of the process that stops to "pid"
	rm -f pid
	send -q "$queue" --message-id m1 x
	spawn w worker -q "$queue" -c 1 "$@"
	await_log 'is stopped' w.err
	[ "$(head -n 1 w.err)" = "worker: message 'm1': its job holds a slot while process $(<pid) is stopped; jobs cannot \
use the terminal, as to ask for a password; if a signal has stopped it instead, resume it with 'kill -CONT $(<pid)'; \
--job-timeout ends such jobs" ]
	kill -CONT "$(<pid)"
	expect_status 0 w
	[ "$(grep -c 'is stopped' w.err)" -eq 1 ]
}

@test "a stopped job is reported, and so is a stopped resident handler" {
	reports_stopped sh -c 'echo $$ >pid; kill -STOP $$'
	reports_stopped --resident sh -c 'read -r id _; echo $$ >pid; kill -STOP $$; echo "$id 0" >&3; cat'
}

@test "a stopped descendant of a job is reported, also if it stops later" {
	[ -e "/proc/$$/task/$$/children" ] || skip "nothing lists a process's children here"
	echo 'sleep 3; echo $$ >pid; kill -STOP $$' >child
	reports_stopped sh -c 'sh -c "sh child; true"; true'
}

@test "a job that the terminal has stopped is reported, and ends with SIGTERM at its time limit" {
	put x
	run on_terminal "worker -q $queue -c 1 --job-timeout 3 --kill-after 30 --joblog log sh -c 'stty -echo </dev/tty; true'"
	[[ $output == *'its job holds a slot while process '*' is stopped'*'command did not end within 3 s'* ]]
	[ "$(tail -n 1 log | cut -f 8)" = 15 ]
}
