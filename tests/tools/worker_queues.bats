# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker: several queues that one worker serves.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	a=a_$BATS_TEST_NUMBER
	b=b_$BATS_TEST_NUMBER
}

teardown() {
	touch go
	end_spawned
}

depths() { echo "$(depth "$a") $(depth "$b")"; }

depths_are() { [ "$(depths)" = "$1" ]; }

has_lines() { # N FILE
	[ "$(wc -l <"$2")" -ge "$1" ]
}

@test "all queues are served, and a command knows from which its message is" {
	queue=$a put 1 2
	queue=$b put 3 4
	run -0 worker -q "$a" -q "$b" -c 4 sh -c 'echo "$AMQP_QUEUE $(cat)"'
	[ "$(sort <<<"$output" | tr '\n' ' ')" = "$a 1 $a 2 $b 3 $b 4 " ]
	[ "$(depths)" = "0 0" ]
}

@test "one that has much keeps none waiting that has little" {
	seq 300 | work-publish -q "$a" -l
	queue=$b put first
	run -0 worker -q "$a" -q "$b" -p 4 -c 20 sh -c 'echo "$AMQP_QUEUE"'
	[ "$(grep -c "$b" <<<"$output")" -eq 1 ]
	await_depth 10 281 "$a"
}

@test "any queue can fill all jobs; --prefetch is divided" {
	queue=$a put 1 2 3 4 5 6 7 8
	spawn w worker -q "$a" -q "$b" -P 4 sh -c 'echo >>begun; until [ -e go ]; do sleep 0.02; done'
	await 10 eval 'has_lines 4 begun'
	await_depth 10 4 "$a"
	kill -TERM "$w_pid"
	touch go
	expect_status 0 w
	rm go
	seq 8 | work-publish -q "$b" -l
	spawn w worker -q "$a" -q "$b" -p 5 sh -c 'until [ -e go ]; do sleep 0.02; done'
	await 10 depths_are "1 6"
	kill -TERM "$w_pid"
	touch go
	expect_status 0 w
}

@test "--until-empty: all of them are" {
	queue=$b put 1 2 3
	queue declare "$a"
	run -0 worker -q "$a" -q "$b" --until-empty sh -c 'cat; echo'
	[ "$output" = $'1\n2\n3' ]
	queue=$a put 4
	run -0 worker -q "$a" -q "$b" --until-empty cat
	[ "$output" = 4 ]
	run -0 timeout 60 worker -q "$a" -q "$b" --until-empty cat
}

@test "--setup makes the queues of all, and what fails goes to those of its own" {
	run -0 worker --setup -q "$a" -q "$b" --hold 0 --delays 500ms --attempts 2
	queue=$a put bad
	queue=$b put worse
	run -1 worker -q "$a" -q "$b" --hold 0 --delays 500ms --attempts 2 -c 2 --joblog log --joblog-format json false
	[[ $output == *"; it goes to '$a.retry.500ms'"* ]]
	[[ $output == *"; it goes to '$b.retry.500ms'"* ]]
	[ "$(grep -c "\"queue\":\"$b\".*\"outcome\":\"retry\"" log)" -eq 1 ]
	await 10 depths_are "1 1"
	run -1 worker -q "$a" -q "$b" --hold 0 --delays 500ms --attempts 2 --until-empty false
	[ "$(receive -q "$a.dead" -c 1 -W 60)" = bad ]
	[ "$(receive -q "$b.dead" -c 1 -W 60)" = worse ]
}

@test "a queue whose failed messages have places, and one whose have none" {
	worker --setup -q "$a"
	queue=$a put bad
	queue=$b put worse
	run -67 worker -q "$a" -q "$b" --attempts 1 --declare=passive false
	[[ $output == "worker: cannot limit the attempts of jobs: cannot find queue '$b.dead'"* ]]
	spawn w worker -q "$a" -q "$b" --declare=passive sh -c 'exit 65'
	await_log "; it goes to '$a.dead'$" w.err
	await_log "; it goes back to its queue in 1 s$" w.err
	await_log "warning: failed messages return to their queue without limit: cannot find queue '$b.dead'" w.err
	await_log "(give --attempts to move them to a dead-letter queue)$" w.err
	await_depth 10 1 "$a.dead"
	kill -TERM "$w_pid"
	expect_status 0 w
	await 10 depths_are "0 1"
	await_depth 10 1 "$a.dead"
}

@test "what is interrupted goes back to the queue that it came from" {
	queue=$a put 1
	queue=$b put 2
	spawn w worker -q "$a" -q "$b" -P 2 sh -c 'echo >>begun; until [ -e go ]; do sleep 0.02; done'
	await 10 eval 'has_lines 2 begun'
	kill -TERM "$w_pid"
	await_consumers 10 0 "$a"
	signal_again TERM "$w_pid"
	expect_status 75 w
	await 10 depths_are "1 1"
	[ "$(receive -q "$a" -c 1 -W 60)" = 1 ]
	[ "$(receive -q "$b" -c 1 -W 60)" = 2 ]
}

@test "two copies of one message in two queues are two messages: what is done of one is not done of the other" {
	need_control ctl
	queue declare "$a"
	queue declare "$b"
	queue bind "$a" amq.fanout
	queue bind "$b" amq.fanout
	spawn w worker -q "$a" -q "$b" sh -c 'echo "$AMQP_QUEUE" >>begun; until [ -e go ]; do sleep 0.02; done'
	await_consumers 10 1 "$b"
	send -e amq.fanout --message-id m-1 task
	await 10 eval 'has_lines 1 begun'
	await 10 depths_are "0 0"
	"$broker" ctl close_all_connections --vhost "$VHOST" bye
	await_log "reconnected after" w.err
	await 10 depths_are "1 1"
	queue purge "$(cat begun)"
	touch go
	await 10 eval 'has_lines 2 begun'
	await 10 depths_are "0 0"
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(sort begun | tr '\n' ' ')" = "$a $b " ]
}

@test "a time limit for jobs does not need queues that know it" {
	queue declare --queue-type=quorum "$a"
	queue declare --queue-type=classic "$b"
	queue=$a put 1 2 3
	queue=$b put 4 5 6
	run -0 --separate-stderr worker -q "$a" -q "$b" --until-empty --job-timeout 2h sh -c 'cat; echo'
	[ "$(sort <<<"$output" | tr -d '\n')" = 123456 ]
	[ -z "$stderr" ]
}

# bats test_tags=slow
@test "a queue that refuses the time limit does not use up another one's delivery limit" {
	queue declare --queue-type=quorum --delivery-limit 2 "$a"
	queue declare --queue-type=classic "$b"
	seq 30 | work-publish -q "$a" -l
	for _ in $(seq 12); do
		worker -q "$a" -q "$b" --delivery-limit 2 -p 30 --max-jobs 1 --until-empty --job-timeout 2h \
			awk 1 >>processed
	done
	receive -q "$a" --until-empty >>processed
	[ "$(sort -n processed)" = "$(seq 30)" ]
}

@test "one that is missing is 67; a name twice, or none, is 64" {
	queue declare "$a"
	run -67 worker -q "$a" -q "$b" --declare=passive cat
	[[ $output == "worker: cannot "*"queue '$b': NOT_FOUND"* ]]
	run -67 worker -q "$a" -q "$b" --declare=none cat
	[[ $output == "worker: cannot consume from queue '$b': NOT_FOUND"* ]]
	run -64 worker -q "$a" -q "$a" cat
	[ "${lines[0]}" = "worker: queue '$a' is named twice (see worker --help)" ]
	run -64 worker -q "" cat
	[ "${lines[0]}" = "worker: --queue must not be empty (see worker --help)" ]
}

@test "requests come to rpc_queue, unless other queues are named" {
	queue=$a put x
	run -0 worker --reply -q "$a" --until-empty cat
	[ "$output" = x ]
	run -0 rpc_server -q "$b" -q "$a" --idle-timeout 0.1 cat
	drop rpc_queue
	run -67 worker --reply --declare=passive cat
	[[ $output == *"queue 'rpc_queue': NOT_FOUND"* ]]
}

@test "a worker with a lower priority gets what others leave" {
	spawn busy worker -q "$a" -p 1 sh -c 'touch begun; until [ -e go ]; do sleep 0.02; done'
	spawn idle worker -q "$a" -p 1 --consumer-priority=-1 sh -c 'cat >>left'
	await_consumers 10 2 "$a"
	queue=$a put first
	await 10 test -e begun
	queue=$a put second
	await_log second left
	[ "$(<left)" = second ]
	run -78 worker -q "$a" --consume-arg x-priority=high true
	[[ $output == *"invalid arg 'x-priority'"* ]]
}
