# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --once: what is done is written down, and not run again.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=once_$BATS_TEST_NUMBER
}

teardown() {
	touch go
	end_spawned
}

put_with_ids() { # ID...
	for id in "$@"; do
		send -d -q "$queue" --message-id "$id" "$id"
	done
}

lines_are() { # N FILE
	[ "$(wc -l 2>/dev/null <"$2")" = "$1" ]
}

@test "a message-id that is done is acknowledged, and not run by a later worker" {
	put_with_ids a
	run -0 worker -q "$queue" -c 1 --once state cat
	[ "$output" = a ]
	[ "$(cat state)" = "# queues and message-ids of what worker --once has done"$'\n'"$queue	a" ]
	put_with_ids a b
	run -0 --separate-stderr worker -q "$queue" -c 2 --once state cat
	[ "$output" = b ]
	[ "$stderr" = 'worker: skipped 1 message that --once has recorded as done' ]
	[ "$(depth "$queue")" -eq 0 ]
	lines_are 3 state
}

@test "skipped messages get one count, and a line each only with -v" {
	put_with_ids a b a c b a
	run -0 worker -q "$queue" --until-empty --once state true
	[ "$output" = 'worker: skipped 3 messages that --once has recorded as done' ]
	put_with_ids a b
	run -0 worker -q "$queue" --until-empty -v --once state true
	[ "$(grep -c "^worker: message '[ab]' is recorded as done" <<<"$output")" = 2 ]
}

@test "what was done before is no success of now" {
	worker --setup -q "$queue" --attempts 1
	put_with_ids d
	worker -q "$queue" -c 1 --attempts 1 --once state true
	put_with_ids b1 d b2 d b3 d b4 d
	run -75 worker -q "$queue" --once state --attempts 1 --halt-after 3 false
	[[ $output == *"3 different messages failed in a row: stopping (--halt-after)"* ]]
}

@test "another queue's message of the same id is another one, and so is one that failed" {
	put_with_ids a
	run -1 worker -q "$queue" -c 1 --once state false
	run -0 --separate-stderr worker -q "$queue" -c 1 --once state cat
	[ "$output" = a ]
	send -d -q "$queue.2" --message-id a a
	run -0 worker -q "$queue.2" -c 1 --once state cat
	[ "$output" = a ]
}

@test "the second one waits until it is known what became of the first" {
	put_with_ids a a b
	spawn w worker -q "$queue" -P 3 -v --once state sh -c 'echo "$(cat)" >>log; until [ -e go ]; do sleep 0.05; done'
	await 30 lines_are 2 log
	await_depth 30 0 "$queue"
	touch go
	await_log "message 'a' is recorded as done (--once); acknowledged without running it" w.err 30
	kill -TERM "$w_pid"
	expect_status 0 w 30
	[ "$(sort log | paste -s -d ' ')" = "a b" ]
	[ "$(depth "$queue")" -eq 0 ]
}

@test "ids may have any bytes" {
	put_with_ids "$(printf 'a\tb\n\\c')"
	worker -q "$queue" -c 1 --once state true
	[ "$(tail -n +2 state)" = "$queue	a\\x09b\\x0a\\x5cc" ]
	put_with_ids "$(printf 'a\tb\n\\c')"
	run -0 worker -q "$queue" -c 1 --once state cat
	[ "$output" = 'worker: skipped 1 message that --once has recorded as done' ]
}

@test "a message without an id is run, and that is said once" {
	for _ in 1 2; do send -d -q "$queue" --message-id none x; done
	run -0 --separate-stderr worker -q "$queue" -c 2 --once state cat
	[ "$output" = xx ]
	[ "$stderr" = "worker: warning: a message without a message-id runs at every delivery, because --once identifies jobs by that id" ]
}

# What was acknowledged or noted is not run again, and nothing is lost; half a line is as a crash leaves it.
@test "killed in the middle: what is noted is not run again, and all is done" {
	seq 60 | send -d -q "$queue" -l
	spawn w worker -q "$queue" -P 4 --once state sh -c 'echo "$AMQP_MESSAGE_ID" >>log'
	await 30 eval '[ "$(wc -l <state)" -gt 10 ]'
	kill -KILL "$w_pid"
	await_end "$w_pid"
	tail -n +2 state | cut -f 2 >noted
	printf '%s\thalf\0\0' "$queue" >>state
	await_consumers 30 0 "$queue"
	run -0 worker -q "$queue" -P 4 --once state --until-empty sh -c 'echo "$AMQP_MESSAGE_ID" >>log'
	[ "$(sort -u log | wc -l)" -eq 60 ]
	[ "$(grep -cxFf noted log)" -eq "$(wc -l <noted)" ]
	[ "$(tail -n +2 state | cut -f 2 | sort)" = "$(sort -u log)" ]
	[ "$(depth "$queue")" -eq 0 ]
}

# bats test_tags=slow
@test "the last 100000 are certain to be kept, and the file does not grow for ever" {
	put_with_ids 1
	worker -q "$queue" -c 1 --once state true
	{ head -n 1 state && seq -f "$queue	%.0f" 200001; } >long
	put_with_ids 1 200001
	run -0 --separate-stderr worker -q "$queue" -c 2 --once long cat
	[ "$output" = 1 ]
	lines_are 100003 long
}

@test "one worker at a time has the file: 73" {
	spawn w worker -q "$queue" --once state true
	await_consumers 30 1 "$queue"
	run -73 worker -q "$queue" --once state true
	[ "$output" = "worker: cannot use 'state': another worker is using it" ]
}

@test "a file that is not ours stays as it is: 73" {
	printf 'precious' >mine
	run -73 worker -q "$queue" --once mine true
	[ "$output" = "worker: cannot use 'mine': a --once file must be empty or begin with the line \
'# queues and message-ids of what worker --once has done'" ]
	[ "$(cat mine)" = precious ]
	run -73 worker -q "$queue" --once none/state true
	[ "$output" = "worker: cannot use 'none/state': No such file or directory" ]
}

# bats test_tags=slow
@test "a file saved by an editor gives the clean file's result, also after more is appended" {
	put_with_ids 1 2
	worker -q "$queue" -c 2 --once clean true
	sed 's/$/\r/' clean >crlf
	tr '\n' '\r' <clean >cr
	{ printf '\xef\xbb\xbf' && cat crlf && printf '# a comment'; } >notepad
	for file in crlf cr notepad; do
		put_with_ids 1 2 3 1 2 3
		[ "$(worker -q "$queue" -c 3 --once $file cat)" = 3 ]
		[ "$(worker -q "$queue" -c 3 --once $file cat)" = "" ]
	done
}

@test "a file that cannot be read as it was written names the cause" {
	put_with_ids 1
	worker -q "$queue" -c 1 --once clean true
	iconv -t UTF-16 clean >wide
	run -73 worker -q "$queue" --once wide true
	[[ $output == *UTF-16* ]]
	sed 's/$/ /' clean >padded
	run -73 worker -q "$queue" --once padded true
	[[ $output == *"blanks or other text were added to the end of its first line" ]]
	expand clean >blanks
	run -0 worker -q "$queue" --until-empty --once blanks true
	[ "$output" = "worker: warning: 'blanks': ignoring 1 line without a tab between queue and id" ]
}

@test "what is not a regular file is refused before any job runs: 73" {
	put_with_ids a
	mkfifo pipe
	for file in pipe /dev/null; do
		run -73 worker -q "$queue" -c 1 --once $file touch ran
		[ "$output" = "worker: cannot use '$file': --once needs a regular file" ]
	done
	[ ! -e ran ]
	[ "$(depth "$queue")" -eq 1 ]
}

@test "what cannot be noted is not acknowledged: 74" {
	put_with_ids a
	worker -q "$queue" -c 1 --once state true
	send -q "$queue" --message-id b ''
	run -74 bash -c "trap '' XFSZ; ulimit -f 0; exec worker -q $queue --once state true"
	[ "$output" = "worker: cannot write 'state': File too large; requeuing the jobs that could not be recorded" ]
	[ "$(depth "$queue")" -eq 1 ]
}

# bats test_tags=slow
@test "a torn last line of a --once file is not taken for a shorter id" {
	for torn in "$queue\\t1" "$queue\\t1\\0\\0\\0" "${queue:0:3}"; do
		printf '# queues and message-ids of what worker --once has done\n%s\t7\n%b' "$queue" "$torn" >state
		for id in 7 1; do work-publish -q "$queue" --message-id $id "job $id"; done
		run -0 --separate-stderr worker -q "$queue" -c 2 --once state cat
		[ "$output" = "job 1" ]
		[[ $stderr == *"the last line of 'state' has no newline and may be incomplete, so it is removed"* ]]
		[ "$(tail -n +2 state)" = "$queue	7"$'\n'"$queue	1" ]
	done
}
