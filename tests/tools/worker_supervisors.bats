#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The jobs of a worker that is killed, and the manual's settings for supervisors.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

children_end() {
	local pid
	while read -r pid; do await_end "$pid" || return; done <children
}

@test "the children of running jobs end with a killed worker, even if they ignore SIGTERM" {
	write_job
	put polite deaf
	spawn w worker -q "$queue" -P 2 -- sh -c '[ "$(cat)" = polite ] || trap "" TERM; ./job; true'
	await 10 has_lines 2 children
	kill -KILL "$w_pid"
	children_end
	[ ! -e ends ]
	await_depth 10 2 "$queue"
}

@test "the children of resident handlers end when the worker's whole group is killed" {
	write_job
	spawn w setsid worker -q "$queue" -P 2 --resident ./job
	await 10 has_lines 2 children
	kill -KILL -- "-$w_pid"
	children_end
}

@test "killing every process with the worker's name spares the guard" {
	write_job
	put task
	name=worker-$$-$EPOCHSECONDS # no other process has it
	spawn w bash -c 'exec -a "$0" worker -q "$1" ./job' "$name" "$queue"
	await 10 has_lines 1 children
	[ "$(pgrep -f "^$name")" = "$w_pid" ]
	pgrep -P "$w_pid" -f '^rmq-job-guard *$'
	kill -KILL "$w_pid"
	children_end
	[ ! -e ends ]
}

@test "the guard sends no SIGKILL to a group that has ended" {
	strace -o /dev/null true || skip "cannot trace"
	put task
	# The orphaned job is reaped at once, whatever process 1 does here.
	spawn s /usr/bin/python3 -c 'import contextlib, ctypes, os, sys
ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:])
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()' strace -f -o trace -e trace=kill worker -q "$queue" -- \
		sh -c 'trap "sleep 0.1; exit" TERM; echo $$ $PPID >pids; until [ -e go ]; do sleep 0.05; done'
	await 10 test -s pids
	read -r job worker <pids
	kill -KILL "$worker"
	expect_status 0 s
	grep "kill(-$job, SIGTERM" trace
	run -1 grep "kill(-$job, SIGKILL" trace
}

@test "a daemon that a finished job left survives a killed worker" {
	write_job
	put daemon running
	spawn w worker -q "$queue" -- sh -c 'if [ "$(cat)" = daemon ]; then ./child & else
		until [ -s children ]; do sleep 0.05; done; ./job; fi'
	await 10 has_lines 2 children
	guard=$(pgrep -P "$w_pid" -x rmq-job-guard)
	kill -KILL "$w_pid"
	await_end "$guard"
	await_end "$(tail -n 1 children)"
	touch go
	children_end
	[ "$(cat ends)" = end ]
}

spawn_supervisord() {
	{
		printf '[supervisord]\nnodaemon=true\nchildlogdir=%s\n' "$PWD"
		sed -n '/^\[program:/,/^```/p' "$tests/../docs/deployment.md" | sed -e '$d; /^user=/d' \
			-e "s|-q pictures|-q $queue|; s|/usr/local/bin/resize|./job|; s|^stopwaitsecs=.*|stopwaitsecs=1|" \
			-e "s|AMQP_URL=.*|AMQP_URL=\"${AMQP_URL//%/%%}\"|"
	} >supervisord.conf
	spawn s supervisord -c supervisord.conf
}

@test "the manual's supervisord accepts a final status in the worker's first second" {
	command -v supervisord || skip "no supervisord"
	write_job
	queue declare --queue-type stream "$queue"
	spawn_supervisord
	await_log 'exited: pictures' s.out
	grep -F 'exited: pictures (exit status 78; expected)' s.out
}

@test "the manual's supervisord: a job that outlasts stopwaitsecs does not run beside its redelivery" {
	command -v supervisord || skip "no supervisord"
	write_job
	put 17.jpg
	spawn_supervisord
	await 10 has_lines 1 children
	kill -HUP "$s_pid" # restarts its programs
	await 10 has_lines 2 children
	grep 'killing .* with SIGKILL' s.out
	await_end "$(head -n 1 children)"
	touch go
	children_end
	kill -TERM "$s_pid"
	expect_status 0 s
	[ "$(cat ends)" = end ]
}

@test "the manual's KEDA pod finishes a job that outlasts its time limit, and exits 1 without a message" {
	local -a args
	mapfile -t args < <(sed -n '/ScaledJob/,$s/^ *command: //p' "$tests/../docs/deployment.md" | jq -r '.[]' |
		sed "s|^60$|100ms|; s|^pictures$|$queue|; s|^--$|--grace=100ms\n--|; s|^/resize$|./resize|")
	printf '#!/bin/sh\nsleep 1\ncat\n' >resize
	chmod +x resize
	put 17.jpg
	# A busy machine may not even deliver within that limit.
	await 10 "${args[@]}" >out
	[ "$(cat out)" = 17.jpg ]
	run -1 "${args[@]}"
}
