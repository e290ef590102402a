# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --batch: several messages are the input of one command.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=batch_$BATS_TEST_NUMBER
}

teardown() {
	touch go
	end_spawned
}

lines_are() { # N FILE
	[ "$(wc -l 2>/dev/null <"$2")" = "$1" ]
}

# Each command's input as a line of log.
note='paste -s -d " " >>log'

# bats test_tags=core
@test "so many are one command's input, and the rest does not wait for ever" {
	put 1 2 3 4 5
	run -0 worker -q "$queue" -c 5 --batch 2,500ms sh -c "$note"
	[ "$output" = "" ]
	printf '%s\n' "1 2" "3 4" 5 | cmp - log
	[ "$(depth "$queue")" -eq 0 ]
}

@test "an incomplete batch does not wait once --count is reached" {
	put 1 2 3 4
	run -0 timeout 30 worker -q "$queue" -c 3 --batch 2,1h sh -c "$note"
	printf '%s\n' "1 2" 3 | cmp - log
	[ "$(depth "$queue")" -eq 1 ]
}

@test "--until-empty fills each batch, and starts the last one of each queue" {
	seq 250 | work-publish -q "$queue" -l
	seq 30 | work-publish -q "$queue.2" -l
	run -0 worker -q "$queue" -q "$queue.2" --until-empty --batch 100 sh -c 'wc -l >>log'
	[ "$(sort -n log | xargs)" = "30 50 100 100" ]
}

runs_a_batch_within_a_second() {
	local start
	put 1
	start=${EPOCHREALTIME/[.,]/}
	worker -q "$queue" --until-empty --batch 2 true && ((${EPOCHREALTIME/[.,]/} - start < 1000000))
}

# bats test_tags=timing
@test "--until-empty does not wait the default second for its last batch" {
	await 20 runs_a_batch_within_a_second
}

@test "--until-empty keeps the time that is given for a batch" {
	put 1 2 3
	spawn w worker -q "$queue" --until-empty --batch 2,1h sh -c "$note"
	await 30 lines_are 1 log
	await_depth 30 0 "$queue"
	put 4
	expect_status 0 w 30
	printf '%s\n' "1 2" "3 4" | cmp - log
}

@test "as many are in hand as all jobs take, and each queue has its own" {
	put 1 2 3 4 5 6 7
	queue=$queue.2 put a b
	spawn w worker -q "$queue" -q "$queue.2" -P 2 --batch 2,1h sh -c "$note; until [ -e go ]; do sleep 0.05; done"
	await 30 lines_are 2 log
	await_depth 30 3 "$queue"
	touch go
	await 30 lines_are 4 log
	grep -qx "a b" log
	kill -TERM "$w_pid"
	expect_status 0 w 30
	[ "$(depth "$queue")" -eq 1 ]
}

@test "a command is told the queue, and nothing of a single message" {
	put 1
	TRACEPARENT=mine run -0 worker -q "$queue" -c 1 --batch 3,0 sh -c 'env | grep -E "^(AMQP_|TRACE)" | grep -v ^AMQP_WORKER_BROKER= | sort'
	[ "$output" = "AMQP_QUEUE=$queue"$'\n'"TRACEPARENT=mine" ]
}

@test "put off together, they are one command's input again, and no other's beside it" {
	worker --setup -q "$queue" --delays 1s
	put 1 2 3
	spawn w worker -q "$queue" --delays 1s -P 3 --batch 3,60 sh -c "$note"'
		[ -e begun ] || { touch begun; exit 75; }
		until [ -e go ]; do sleep 0.05; done'
	await 30 lines_are 2 log
	kill -TERM "$w_pid"
	: >w.err
	kill -USR2 "$w_pid" # once that is answered, the other signal was seen
	await_log "1 running" w.err 30
	touch go
	expect_status 0 w 30
	printf '%s\n' "1 2 3" "1 2 3" | cmp - log
	[ "$(depth "$queue")" -eq 0 ]
}

# bats test_tags=slow
@test "a put-off batch returns whole, although settling it takes several clock ticks" {
	worker --setup -q "$queue" --delays 3s
	seq 1000 | work-publish -q "$queue" -l
	worker -q "$queue" --delays 3s --batch 1000,3s --max-jobs 2 \
		sh -c 'wc -l >>log; [ -e go ] || { touch go; exit 75; }' 2>err
	grep -q 'trying again in 3 s$' err
	printf '%s\n' 1000 1000 | diff - log
}

@test "put off together, they are one reason to halt, and no more" {
	worker --setup -q "$queue" --delays 1s
	put 1 2 3
	run -0 worker -q "$queue" --delays 1s --batch 3,60 --halt-after 2 --max-jobs 2 sh -c "$note"'; [ -e go ] || { touch go; exit 75; }'
	printf '%s\n' "1 2 3" "1 2 3" | cmp - log
}

@test "if the command fails, each is tried alone, and only the bad one is dead" {
	worker --setup -q "$queue" --attempts 1
	put 1 2 bad 4
	spawn w worker -q "$queue" --attempts 1 --batch 4,60 sh -c "tee in | $note; ! grep -q bad in"
	await_depth 30 1 "$queue.dead"
	await 30 lines_are 5 log
	printf '%s\n' "1 2 bad 4" 1 2 bad 4 | cmp - log
	grep -qx "worker: batch of 4 messages: command failed with exit status 1; trying them one by one" w.err
	kill -TERM "$w_pid"
	expect_status 0 w 30
	[ "$(depth "$queue")" -eq 0 ]
}

@test "what failed before is alone when it comes back" {
	put bad
	spawn w worker -q "$queue" --batch 3,0 sh -c "tee in | $note; ! grep -q bad in"
	await_log "it goes back to its queue in 1 s" w.err 30
	put 1 2 3
	await 30 eval 'grep -qs 3 log && [ "$(grep -cx bad log)" -gt 1 ]'
	run -1 grep "bad ." log
}

@test "a batch that takes too long: each is tried alone" {
	put 1 2
	spawn w worker -q "$queue" --batch 2,60 --job-timeout 1 sh -c "$note; [ -e go ] || exec sleep 60"
	await_log "2 messages: command failed with a timeout; trying them one by one" w.err 30
	touch go
	await 30 eval 'grep -qx 2 log'
}

@test "a status for all: 75 puts them off, stop ends the worker" {
	worker --setup -q "$queue"
	put 1 2
	spawn w worker -q "$queue" --batch 2 --hold 1 --delays 100ms sh -c '[ -e go ] || exit 75; cat >>log'
	await 30 eval '[ "$(grep -c "command asked for a later retry with exit status 75" w.err)" -ge 2 ]'
	touch go
	await 30 lines_are 2 log
	kill -TERM "$w_pid"
	expect_status 0 w 30
	put 3 4
	run -70 worker -q "$queue" --batch 2 --exit-map 3=stop sh -c 'exit 3'
	await_depth 10 2 "$queue"
}

@test "the job log names all messages of a command, and a tag says how many there are" {
	send -q "$queue" -d --message-id a 1
	send -q "$queue" --message-id 'b c' 2
	send -q "$queue" --message-id none 3
	run -0 worker -q "$queue" -c 3 --batch 3,1h --joblog log --tag cat
	[ "$output" = $'a+2\t1\na+2\t2\na+2\t3' ]
	send -q "$queue" --message-id d 4
	run -0 worker -q "$queue" -c 1 --batch 3,0 --joblog log --tag cat
	[ "$output" = $'d\t4' ]
	[ "$(cut -f 9 log)" = $'Command\ncat # a b c '"$queue"$'\ncat # d' ]
	[ "$(awk -F '\t' 'NF != 9' log)" = "" ]
	put x
	worker -q "$queue" -c 1 --batch 1 --joblog json --joblog-format json true
	[ "$(json 'len(it["messages"]), it["message_id"]' json)" = '[1, null]' ]
}

@test "a command that cannot be run harms none of them: 127" {
	put 1 2
	run -127 worker -q "$queue" --batch 2 ./none
	[ "$(depth "$queue")" -eq 2 ]
}

@test "ended in the middle: all are back" {
	put 1 2 3
	spawn w worker -q "$queue" --batch 3 --grace 0 sh -c "$note; exec sleep 60"
	await 30 lines_are 1 log
	kill -TERM "$w_pid"
	strictly expect_status 75 w 20
	[ "$(depth "$queue")" -eq 3 ]
}

@test "it fails after the worker was asked to end: all are back" {
	put 1 2 3
	spawn w worker -q "$queue" --batch 3,60 sh -c "$note; until [ -e go ]; do sleep 0.05; done; exit 1"
	await 30 lines_are 1 log
	kill -TERM "$w_pid"
	await_consumers 30 0 "$queue"
	touch go
	expect_status 0 w 30
	grep -qx "worker: batch of 3 messages: command failed with exit status 1; they go back to their queue" w.err
	[ "$(depth "$queue")" -eq 3 ]
}

@test "killed in the middle: all are done by the next one" {
	seq 50 | work-publish -q "$queue" -l
	spawn w worker -q "$queue" -P 2 --batch 7 sh -c 'cat >>log; sleep 0.1'
	await 30 eval '[ "$(wc -l <log)" -gt 14 ]'
	kill -KILL "$w_pid"
	await_end "$w_pid"
	await_consumers 30 0 "$queue"
	run -0 worker -q "$queue" --until-empty --batch 7,100ms sh -c 'cat >>log'
	[ "$(sort -nu log | paste -s -d ' ')" = "$(seq 50 | paste -s -d ' ')" ]
	[ "$(depth "$queue")" -eq 0 ]
}

@test "the connection is lost while a command has many: none is run again" {
	need_control ctl
	seq 300 | work-publish -q "$queue" -l
	spawn w worker -q "$queue" --batch 300,1h sh -c 'cat >>log; until [ -e go ]; do sleep 0.05; done'
	await 30 lines_are 300 log
	"$broker" ctl close_all_connections --vhost "$VHOST" bye
	await_log "the messages of running commands will be delivered again" w.err 30
	touch go
	await_log '^worker: 297 more messages were redelivered after the job had ended; acknowledged without a run$' w.err
	[ "$(grep -c "was redelivered after its job ended; acknowledged without running it" w.err)" -eq 3 ]
	kill -TERM "$w_pid"
	expect_status 0 w 30
	lines_are 300 log
	[ "$(depth "$queue")" -eq 0 ]
}

@test "--batch and --once: a second one of an id is not in it" {
	for id in a b a; do send -q "$queue" -d --message-id "$id" "$id"; done
	run -0 --separate-stderr worker -q "$queue" -c 3 --batch 3,100ms --once state sh -c "$note"
	[ "$(cat log)" = "a b" ]
	[ "$stderr" = 'worker: skipped 1 message that --once has recorded as done' ]
	[ "$(tail -n +2 state | cut -f 2 | paste -s -d ' ')" = "a b" ]
}

put_bodies() { printf '%s\0' "$@" | send -q "$queue" -0; }

@test "a delimiter inside a body is reported once on a terminal" {
	put_bodies a $'b\nc' $'d\ne' f
	run -0 on_terminal "worker -q $queue -c 4 --batch 2,1h true"
	[ "$(grep -c 'contains a newline, so the command reads it as several records; use -0 or -J' <<<"$output")" = 1 ]
	printf 'a\0b' | send -q "$queue" -
	run -0 on_terminal "worker -q $queue -c 1 --batch 1 -0 true"
	[[ $output == *'contains a NUL, so the command reads it as several records; use -J'* ]]
	for option in -0 -J; do
		put_bodies $'a\nb'
		run -0 on_terminal "worker -q $queue -c 1 --batch 1 $option true"
		[[ $output != *'several records'* ]]
	done
}

@test "without a terminal too, a delimiter inside a body is reported once" {
	put_bodies good $'last\n'
	run -0 worker -q "$queue" -c 2 --batch 2,1h true
	[ -z "$output" ]
	for _ in 1 2; do send -q "$queue" --message-id pretty $'{\n}'; done
	run -0 worker -q "$queue" -c 2 --batch 1,1h true
	[ "$(grep -c "warning: message 'pretty' contains a newline" <<<"$output")" = 1 ]
}
