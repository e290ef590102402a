# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# expect --judge: what a command is told of a message, and what becomes of its answer.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=expect_judge_$BATS_TEST_NUMBER
	exchange declare --if-missing "$x" topic
}

# For what has to end by its time limit: long enough for a command on a busy machine.
while_it_lasts=6

# judge NAME WORDS: a script of sh with these words.
judge() {
	printf '#!/bin/sh\n%s\n' "$2" >"$1"
	chmod +x "$1"
}

@test "--judge decides, with the body as its input and the rest in its environment" {
	judge j 'cat >body; env >environment; echo accepted; echo "or not" >&2'
	run -0 expect -W 60 -e "$x" --judge ./j -- send -e "$x" -r order.new -H region=eu -C text/plain --message-id 17 hello
	[ -z "$output" ]
	[ "$(<body)" = hello ]
	grep -qx 'AMQP_ROUTING_KEY=order.new' environment
	grep -qx "AMQP_EXCHANGE=$x" environment
	grep -qx 'AMQP_CONTENT_TYPE=text/plain' environment
	grep -qx 'AMQP_MESSAGE_ID=17' environment
	grep -q '^AMQP_HEADERS=.*"region":"eu"' environment
	run ! grep '^AMQP_URL=' environment
}

@test "--judge refuses: what it printed is shown, and of several messages that of the nearest" {
	judge j 'read -r n; [ "$n" -gt 5 ] && exit; echo "$n is too small"; echo "by far" >&2; exit 1'
	run -0 expect -W 60 -c 2 -e "$x" --judge ./j -- send -e "$x" -r a -l < <(printf '%s\n' 3 6 4 7)
	run -1 expect -W "$while_it_lasts" -e "$x" -r b -r c --judge ./j -H region=eu -- \
		sh -c "send -e $x -r b 9; send -e $x -r c -H region=eu 3"
	diff - <(echo "$output") <<-END
		expect: 2 messages arrived within $while_it_lasts s, but none matched; the nearest one:
		- judge:1: ./j
		+ judge:1: 3 is too small\n
		+ judge:2: by far
		  region: eu
		  routing-key: c
		  body: 3
	END
	run -1 expect -W "$while_it_lasts" -e "$x" --judge false -- send -e "$x" -r a hello
	[ "${lines[1]}" = '- judge: false' ]
	[ "${lines[2]}" = '  routing-key: a' ]
}

@test "--judge is not asked about a message that the options exclude" {
	judge j 'read -r n; echo "$n" >>asked'
	run -1 expect -W "$while_it_lasts" -e "$x" --judge ./j -H region=eu -- send -e "$x" -r a hello
	[ ! -e asked ]
	diff - <(echo "$output") <<-END
		expect: 1 message arrived within $while_it_lasts s, but none matched; the nearest one:
		- region: eu
		  routing-key: a
		  body: hello
		expect: warning: no message had the field 'region'
	END
}

@test "--judge with --none: nothing that it accepts may come" {
	judge j 'grep -q bad'
	run -0 expect --none -W "$while_it_lasts" -e "$x" --judge ./j -- send -e "$x" -r a good
	run -1 expect --none -W 60 -e "$x" --judge ./j -- send -e "$x" -r a bad
	diff - <(echo "$output") <<-'END'
		expect: a forbidden message arrived:
		  judge: ./j
		  routing-key: a
		  body: bad
	END
}

@test "under --none and --exactly, status 1 with text on standard error is a crash" {
	local publish=(-- send -e "$x" -r a hello)
	judge j "exec /usr/bin/python3 -S -c 'print(1); {}[\"total\"]'"
	for count in --none '--exactly 1'; do
		# shellcheck disable=SC2086 # an option and its value
		run -70 expect $count -W 60 -e "$x" --judge ./j "${publish[@]}"
		[[ $output == 'expect: cannot judge a message: ./j ended with exit status 1: Traceback'*"KeyError: 'total'" ]]
	done
	judge j 'read -r body; echo "is $body"; echo >&2; [ "$body" = bad ] && seq 50000 >&2'
	run -1 expect --none -W 60 -e "$x" --judge ./j -- sh -c "printf 'good\nbad\n' | send -e $x -r a -l"
	[[ $output == 'expect: a forbidden message arrived:'*'body: bad' ]]
	judge j 'echo "too small"; exit 1'
	run -1 expect --exactly 1 -W "$while_it_lasts" -e "$x" --judge ./j "${publish[@]}"
	[[ $output == *'+ judge: too small'* ]]
}

@test "--judge has any number of messages, and each once" {
	judge j 'read -r n; echo "$n" >>asked; exit 1'
	: >asked
	run -1 expect -W 120 -e "$x" --judge ./j -- sh -c "seq 250 | send -e $x -r a -l; until [ \$(wc -l <asked) = 250 ]; do sleep 0.1; done; exit 5"
	[ "$output" = 'expect: command failed with exit status 5' ]
	diff <(seq 250) asked
}

@test "quotes group the words of --judge, as in receive" {
	run -1 expect -W 60 --none -e "$x" --judge "grep -q 'an error'" -- send -e "$x" -r a an error
}

@test "--judge that cannot tell ends the test" {
	with() { expect -W 60 -e "$x" --judge "$1" -- send -e "$x" -r a hello; }
	judge j 'echo "no such rule" >&2; exit 2'
	run -70 with ./j
	[ "$output" = 'expect: cannot judge a message: ./j ended with exit status 2: no such rule' ]
	judge j 'kill -KILL $$'
	run -70 with ./j
	[[ $output == 'expect: cannot judge a message: ./j ended with signal 9 '* ]]
	run -127 with 'env ./nobody'
	[[ $output == 'expect: cannot judge a message: env ended with exit status 127: '*nobody* ]]
	run -127 with ./nobody
	[ "$output" = 'expect: cannot run ./nobody: No such file or directory' ]
	touch not-executable
	run -126 with ./not-executable
	[ "$output" = 'expect: cannot run ./not-executable: Permission denied' ]
}

@test "--judge has no more time than the message, and none of its processes stays" {
	judge j 'echo $$ >pid; sleep 600 & echo $! >child; wait'
	for none in '' --none; do
		run -1 expect $none -W "$while_it_lasts" -e "$x" --judge ./j -- send -e "$x" -r a hello
		[ "$output" = "expect: timed out after $while_it_lasts s: the judge is still running, and has decided on 0 messages" ]
		gone "$(<pid)"
		await_end "$(<child)"
		rm pid child
	done
	spawn e expect -W 600 -e "$x" --judge ./j -- send -e "$x" -r a hello
	await 10 test -s pid
	kill -TERM "$e_pid"
	expect_status 143 e
	gone "$(<pid)"
}

@test "heartbeats are served while a judge runs" {
	judge j 'sleep 5'
	expect -W 60 --heartbeat 1 -e "$x" --judge ./j -- send -e "$x" -r a hello
}

@test "--none ends although steady traffic keeps the judge busy" {
	judge j 'sleep 0.3; exit 1'
	spawn_proxy --delay 0.2
	spawn traffic sh -c 'until [ -e began ]; do sleep 0.1; done; sleep 1.9; yes | send -e "$0" -r key -l --rate 50' "$x"
	spawn watcher expect -W 2 -e "$x" -u "$through$past$vhost" --none --judge ./j -- touch began
	await 60 gone "$watcher_pid"
	wait "$watcher_pid" || grep -q "the judge is still running" watcher.err
}
