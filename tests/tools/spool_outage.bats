# SPDX-License-Identifier: MIT
# --spool saves its message also if the outage comes with a signal, or with a failing password command.
# shellcheck disable=SC2154,SC2016 # spawn assigns variables, and inner shells expand others

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=spool_outage_$BATS_TEST_NUMBER
	mkfifo fifo
}

saved() { spool flush kept && receive -q "$q" --until-empty; }
is_empty() { [ -z "$(find kept -type f)" ]; }

start() { # INPUT ARGUMENT...
	spawn sender sh -c 'exec send -u amqp://127.0.0.1:1 -W 600 --wait=600 --spool kept "$@" <"$0" 7>&-' \
		"$1" -q "$q" "${@:2}"
	await_log 'Sig\(Blk\|Cgt\):.*4..3$' "/proc/$sender_pid/status"
}

@test "SIGTERM and SIGHUP save an operand or a file while the broker is away" {
	start /dev/null word
	kill -TERM "$sender_pid"
	expect_status 0 sender
	[[ $(cat sender.err) == "send: saved the message in spool 'kept': interrupted before a broker took it; it stays "* ]]
	[ "$(saved)" = word ] # behind this message, the next sender would not wait for the signal
	printf %s "$(seq 100000)" >input
	start input -
	kill -HUP "$sender_pid"
	expect_status 0 sender
	cmp <(saved) <(seq 100000)
}

@test "Ctrl+C saves nothing, and says so" {
	start /dev/null word
	kill -INT "$sender_pid"
	expect_status 130 sender
	[ "$(cat sender.err)" = "send: interrupted; nothing was sent or saved in spool 'kept'" ]
	is_empty
}

@test "a pipe that ends together with the signal is not saved" {
	exec 7<>fifo
	start fifo -
	printf cut >&7
	kill -STOP "$sender_pid"
	exec 7>&-
	kill -TERM "$sender_pid"
	kill -CONT "$sender_pid"
	expect_status 143 sender
	grep -q 'nothing was sent' sender.err
	is_empty
}

@test "a pipe that ended well before the signal is saved" {
	start <(printf whole) -v -
	await_log 'still trying' sender.err # comes 700 ms after the start
	signal_again TERM "$sender_pid"
	expect_status 0 sender
	[ "$(saved)" = whole ]
}

token() { printf '#!/bin/sh\necho >>runs\n%s\n' "$1" >token && chmod +x token; } # COMMAND

@test "status 75 of the password command is an outage, and behind waiting messages the command is not run" {
	token 'exit 75'
	run -0 send -q "$q" --spool kept --password-command ./token - < <(printf first)
	[[ $output == "send: saved the message in spool 'kept': cannot get a password from './token': "*'75; it stays '* ]]
	run -0 send -q "$q" --spool kept --password-command ./token second
	run -0 send -q "$q" --spool kept --password-command ./token - < <(printf third)
	[ "$(wc -l <runs)" = 1 ]
	[ "$(saved)" = $'first\nsecond\nthird' ]
}

# The sender starts behind a waiting message, which is flushed before the sender's pipe ends.
flush_during_pipe() { # PASSWORD-COMMAND
	token 'exit 75'
	send -q "$q" --spool kept --password-command ./token first
	exec 7<>fifo
	spawn sender sh -c 'exec send --spool kept "$@" - <fifo 7>&-' sh -q "$q" -W 60 --wait --password-command "$1"
	timeout 60 head -c 200000 /dev/zero >&7 # more than the pipe holds, so the sender has looked at the spool
	[ "$(saved)" = first ]
	exec 7>&-
	expect_status 0 sender
}

@test "a slow pipe's message is sent if the spool has been flushed meanwhile" {
	password=${AMQP_URL%@*}
	flush_during_pipe "echo ${password##*:}"
	is_empty
	[ "$(receive -q "$q" --until-empty -F %S)" = 200000 ]
}

@test "a slow pipe's message is saved if the password command fails after that flush" {
	flush_during_pipe false
	grep "^send: saved the message in spool 'kept': cannot get a password from 'false'" sender.err
	[ "$(saved | wc -c)" = 200001 ]
}

@test "another failure of the password command gives 78 and leaves a pipe unread" {
	run -0 sh -c 'echo unread | { send --spool kept --password-command false - 2>/dev/null; echo $?; cat; }'
	[ "$output" = $'78\nunread' ]
	run -78 send --spool kept --password-command ./mistyped x
	token 'exit 75'
	run -78 send --password-command ./token x
	[ ! -e kept ]
}

@test "with a spool, a password command that succeeds runs once" {
	password=${AMQP_URL%@*}
	token "echo '${password##*:}'"
	run -0 send -q "$q" --wait --spool kept --password-command ./token x
	[ "$output:$(wc -l <runs):$(depth "$q")" = :1:1 ]
}

@test "SIGTERM saves the message while the password command hangs, and lets that command clean up" {
	token 'sleep 600 & trap "kill $!; rm lock" TERM; : >lock; wait'
	start /dev/null --password-command ./token word
	await 10 test -e lock
	kill "$sender_pid"
	expect_status 0 sender
	await 10 test ! -e lock
	[ "$(saved)" = word ]
}

# bats test_tags=slow
@test "the time limit of the password command is an outage" {
	token 'exec sleep 600'
	run -0 send -q "$q" --spool kept --password-command ./token word
	[[ $output == *'it did not end within 60 s; it stays '* ]]
	[ "$(saved)" = word ]
}
