#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What resident handlers print while their worker forwards, and its standard output is a pipe.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	setup_case
	next=$queue.next
	write_waiters
}

stage() { worker -q "$queue" --forward "$next" --until-empty -W 60 "$@"; } # OPTION... -- COMMAND...

# ./handler runs its words at the start, prints each request's id, and says goodbye at the end of its input.
write_handler() { # WORDS
	printf '%s\n' '#!/usr/bin/env bash' "$1" \
		'while read -r id _; do echo "$id"; echo "$id 0 result" >&3; done' 'echo bye' >handler
	chmod +x handler
}

@test "the child of a resident handler does not keep the next stage from ending" {
	write_handler './linger 2>&- 3>&- &'
	put a b
	stage --resident -- ./handler 2>err | tee printed |
		worker -q "$next" --until-eof -W 60 -- sh -c 'cat; echo' >results
	grep -qF "a background process of a handler keeps its standard output open, and what it writes later is lost; \
detach a daemon with '( task ) >/dev/null 2>&1 &'" err
	[ "$(xargs <printed), $(xargs <results)" = '1 2 bye, result result' ]
}

@test "a pipe gets all that resident handlers write, in whole lines" {
	write_handler 'seq -f %099g 5000 | while read -r line; do echo "$line"; done'
	put a b c d
	stage --resident -P 2 -- ./handler | cat >printed
	[ "$(grep -cxE '[0-9]{99}' printed) $(grep -cx bye printed) $(wc -l <printed)" = '10000 2 10006' ]
}

# ./numbers prints each message's number in a line of 100 bytes, and forwards it.  It adds a line to ./log for each.
write_numbers() {
	cat >numbers <<-'END'
		#!/usr/bin/python3 -S
		import json, os, sys
		log = open("log", "ab", buffering=0)
		for line in sys.stdin:
		    request, envelope = line.split(" ", 1)
		    number = json.loads(envelope)["payload"]
		    log.write(b"\n")
		    os.write(1, f"{number:0>99}\n".encode())
		    os.write(3, f"{request} 0 {number}\n".encode())
	END
	chmod +x numbers
}

# The pipe is full of NULs, and its reader takes nothing before ./go exists.  All prefetched jobs have run.
spawn_with_stalled_reader() { # OPTION...
	write_numbers
	put {1..300}
	mkfifo pipe
	spawn reader sh -c 'exec <pipe; ./linger; tr -d "\0"'
	spawn w sh -c 'exec >pipe; dd if=/dev/zero of=pipe oflag=nonblock bs=4k 2>/dev/null; exec "$@"' sh \
		worker -q "$queue" --forward "$next" --resident --prefetch 100 "$@" -- ./numbers
	await 10 has_run 100
}

# Each job is still in its queue, or the reader has its line.  Only those with a line were forwarded.
no_line_is_lost() {
	touch go
	expect_status 0 reader
	sed 's/^0*//' reader.out | sort >printed
	await_consumers 10 0 "$queue"
	await 10 holds $((300 - $(wc -l <printed))) "$queue"
	receive -q "$queue" --until-empty | sort -u - printed | cmp - <(seq 300 | sort)
	[ -z "$(receive -q "$next" --until-empty | sort -u | comm -23 - printed)" ]
}

# bats test_tags=core
@test "a job is not acknowledged before its handler's line is written" {
	spawn_with_stalled_reader --grace 1
	kill -TERM "$w_pid"
	expect_status 75 w
	no_line_is_lost
}

# The handler enlarges its pipe, so most of the job's 900 kB are still there when it answers.  The reader takes
# the 900 kB that the handler prints at its start, and then half of the job's.
# bats test_tags=core
@test "a job that prints more than the worker buffers is not acknowledged before its last line is written" {
	install /dev/stdin handler <<-'END'
		#!/bin/sh
		/usr/bin/python3 -S -c 'import fcntl; fcntl.fcntl(1, fcntl.F_SETPIPE_SZ, 1 << 20)'
		seq -f %099g 9000
		while read -r id _; do seq -f %099g 9000; echo "$id 0 result" >&3; echo >>log; done
	END
	mkfifo pipe
	spawn reader sh -c 'exec <pipe; exec ./linger'
	spawn w sh -c 'exec "$@" >pipe' sh worker -q "$queue" --forward "$next" --resident --grace 1 -- ./handler
	timeout 60 head -c 900000 pipe >printed
	put a
	await 10 has_run 1
	timeout 60 head -c 450000 pipe >>printed
	kill -TERM "$w_pid"
	expect_status 75 w
	await_depth 10 1 "$queue"
	[ "$(depth "$next")" = 0 ]
}

@test "a killed worker loses no line of a job that it has acknowledged" {
	spawn_with_stalled_reader
	kill -KILL "$w_pid"
	no_line_is_lost
}

# bats test_tags=timing
@test "-W gives a stalled reader the time of --grace only once" {
	spawn_with_stalled_reader -W 3 --grace 6
	strictly expect_status 75 w 13
	no_line_is_lost
}

@test "a reader that resumes during a stop gets every line, and the status is 0" {
	spawn_with_stalled_reader --grace 60
	kill -TERM "$w_pid"
	touch go
	expect_status 0 w
	no_line_is_lost
	[ "$(wc -l <printed)" -ge 100 ]
}

@test "three workers on one pipe tear no line" {
	write_handler 'yes "$(printf %099d "$$")" | head -n 20000 | dd bs=100 iflag=fullblock status=none >&"$1"'
	for fd in 1 2; do
		put a b c
		{
			for _ in 1 2 3; do
				worker -q "$queue" --forward "$next" -c 1 -W 60 --resident -- ./handler "$fd" 2>&1 &
			done
			wait
		} | dd bs=512 status=none >printed
		[ "$(grep -cxE '[0-9]{99}' printed)" = 60000 ]
		[ "$(grep -xE '[0-9]{99}' printed | sort -u | wc -l)" = 3 ]
	done
}

@test "three workers with --tag tear no line either" {
	put a b c
	for _ in 1 2 3; do
		worker -q "$queue" -c 1 -W 60 --tagstring %s -- seq -f %097g 20000 &
	done | dd bs=512 status=none >printed
	[ "$(grep -cxE '[abc].[0-9]{97}' printed)" = 60000 ]
}

@test "a line that has no newline yet is written at once" {
	write_handler 'printf "prompt: "'
	spawn w sh -c '"$@" | cat' sh worker -q "$queue" --forward "$next" -c 1 --resident -- ./handler
	await_log '^prompt: $' w.out
	put a
	expect_status 0 w
	[ "$(xargs <w.out)" = 'prompt: 1 bye' ]
}

# Runs a worker whose standard output is a pipe without a reader.
without_reader() { # SIGPIPE-OPTION-OF-ENV HANDLER
	mkfifo "pipe$1"
	: <"pipe$1" &
	{
		wait $!
		env "$1=PIPE" worker -q "$queue" --forward "$next" --attempts 1 --until-empty -W 60 --resident -- "$2"
	} >"pipe$1"
}

@test "a handler that prints after the reader's exit stops the worker, and its job keeps its attempts" {
	write_handler :
	put a b
	run -141 without_reader --default-signal ./handler
	run -74 without_reader --ignore-signal ./handler
	[ "$output" = "worker: $queue: cannot write standard output: Broken pipe" ]
	await_depth 10 2 "$queue"
	[ "$(depth "$next") $(depth "$queue.dead")" = '0 0' ]
}

@test "a handler that prints nothing needs no reader" {
	write_handler 'exec >/dev/null'
	put a b
	run -0 without_reader --default-signal ./handler
	[ "$(depth "$next") $(depth "$queue")" = '2 0' ]
}

@test "a pipe gets a handler's bytes unchanged, also from a process that writes after the handler's exit" {
	write_handler 'printf "%070000d\0" 0; exec > >(exec 3>&-; sort -r; ./reaped $$; printf late)'
	put a
	stage --resident -P 2 -- ./handler 2>err | cat >printed
	[ "$(tr -d 0 <printed | tr '\0' @ | grep -o -e @ -e late -e bye | sort | xargs)" = '@ @ bye bye late late' ]
	[ "$(wc -c <printed) $(grep -c warning err)" = '140020 0' ]
}

# bats test_tags=slow,timing
@test "a distant -W does not shorten the wait for a handler's slow filter" {
	write_handler 'exec > >(exec 3>&-; cat; for n in {1..60}; do sleep 0.1; echo "late $n"; done)'
	put a
	stage --resident -- ./handler 2>err | cat >printed
	[ "$(grep -c late printed) $(grep -c warning err)" = '60 0' ]
}

# bats test_tags=timing
@test "a handler's filter still gets a moment when a stop has used up --grace" {
	printf '%s\n' '#!/usr/bin/env bash' 'exec > >(exec 3>&-; sort; ./reaped $$; echo late)' \
		'read -r id _; echo >>log; ./linger; sleep 1.5; echo "$id 0" >&3; cat; sleep 2' >handler
	chmod +x handler
	put a
	mkfifo pipe
	spawn reader cat pipe
	spawn w sh -c 'exec "$@" >pipe' sh worker -q "$queue" --forward "$next" --resident --grace 3 -- ./handler
	await 10 has_run 1
	touch go
	stop_worker
	expect_status 0 reader
	[ "$(<reader.out)" = late ]
}

# The handler's last output is more than the pipe to the reader holds, but the handler itself can finish.
spawn_with_unread_handler() { # [OPTION...]
	write_handler 'trap "seq -f %099g 1000; echo >>log" EXIT'
	put a
	mkfifo pipe
	spawn reader sh -c 'exec <pipe; ./linger; cat'
	spawn w sh -c 'exec "$@" >pipe' sh worker -q "$queue" --forward "$next" --resident -c 1 "$@" -- ./handler
	await 10 has_run 1
	await_consumers 10 0 "$queue"
}

# bats test_tags=timing
@test "-W and --grace limit the wait for the reader of what a handler prints at its end" {
	spawn_with_unread_handler -W 3 --grace 1
	expect_status 0 w
	grep -qF "warning: dropping the rest of the handlers' output" w.err
}

# bats test_tags=slow
@test "a worker waits for a slow reader of its handlers' output beyond the time limits of its end" {
	spawn_with_unread_handler
	run ! strictly await_end "$w_pid" 12
	touch go
	expect_status 0 w
	expect_status 0 reader
	[ "$(wc -l <reader.out)" = 1002 ]
}

@test "a signal ends the wait for the reader of the handlers' output, with a warning" {
	spawn_with_unread_handler
	until gone "$w_pid"; do signal_again TERM "$w_pid" || break; done
	grep -qF "warning: dropping the rest of the handlers' output, which its reader has not taken" w.err
}
