# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --order-by: messages with one key are run one after the other, those with others beside them.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=order_$BATS_TEST_NUMBER
}

teardown() {
	touch go
	end_spawned
}

# The letter that a body begins with is its key.
put_by_customer() { # BODY...
	for body in "$@"; do
		send -d -q "$queue" -H "customer=${body:0:1}" "$body"
	done
}

count() { grep -c -e "$1" log 2>/dev/null; }

# What was begun and ended, of one key.
of() { grep "$1" log | paste -s -d ' '; }

# It has seen the signal when it answers the next one.
end_worker() {
	kill -TERM "$w_pid"
	: >w.err
	kill -USR2 "$w_pid"
	await_log "1 running" w.err 30
}

# bats test_tags=core
@test "one job for a key at a time, keys in parallel" {
	put_by_customer a1 a2 a3 b1 c1
	spawn w worker -q "$queue" -P 5 --order-by header:customer sh -c 'b=$(cat); echo "+$b" >>log
		until [ "$(grep -c + log)" -ge 3 ]; do sleep 0.05; done; echo "-$b" >>log'
	await 30 eval '[ "$(count -)" -eq 5 ]'
	[ "$(of a)" = "+a1 -a1 +a2 -a2 +a3 -a3" ]
	kill -TERM "$w_pid"
	expect_status 0 w 30
	[ "$(depth "$queue")" -eq 0 ]
}

@test "by a regular expression on the body" {
	printf '%s\n' a1 a2 b1 | send -q "$queue" -l
	spawn w worker -q "$queue" -P 5 --order-by 'regex:^([a-z])' sh -c 'b=$(cat); echo "+$b" >>log
		until grep -q b1 log; do sleep 0.05; done; echo "-$b" >>log'
	await 30 eval '[ "$(count -)" -eq 3 ]'
	[ "$(of a)" = "+a1 -a1 +a2 -a2" ]
}

@test "by routing key; without the header nobody waits" {
	put_by_customer a1 b1
	spawn w worker -q "$queue" -P 5 --order-by routing-key sh -c 'cat >>log; until [ -e go ]; do sleep 0.05; done'
	await_log . log 30
	await_depth 30 0 "$queue"
	await 30 eval 'kill -USR2 "$w_pid"; grep -q "1 running, 1 waiting" w.err'
	end_worker
	touch go
	expect_status 0 w 30
	rm go log
	put_by_customer a1
	spawn v worker -q "$queue" -P 5 --order-by header:none sh -c 'cat >>log; until [ -e go ]; do sleep 0.05; done'
	await 30 eval '[ "$(wc -c 2>/dev/null <log)" -eq 4 ]'
}

@test "those behind a failed one wait until it succeeds, whatever its pauses are" {
	worker --setup -q "$queue"
	put_by_customer a1 a2 b1
	spawn w worker -q "$queue" -P 2 --hold 0.1 --delays 100ms,1s --order-by header:customer sh -c 'b=$(cat)
		echo "$b" >>log; [ $b != a1 ] || [ $(grep -c a1 log) -gt 2 ]'
	await 30 eval '[ "$(count a2)" -eq 1 ]'
	[ "$(of a)" = "a1 a1 a1 a2" ]
	[ "$(of b)" = b1 ]
	kill -TERM "$w_pid"
	expect_status 0 w 30
}

# bats test_tags=slow
@test "the same without retry queues, and until it is dead with them" {
	put_by_customer a1 a2
	spawn w worker -q "$queue" --order-by header:customer sh -c 'b=$(cat); echo "$b" >>log
		[ $b != a1 ] || [ $(grep -c a1 log) -gt 1 ]'
	await 30 eval '[ "$(count a2)" -eq 1 ]'
	[ "$(of a)" = "a1 a1 a2" ]
	grep -q "command failed with exit status 1; trying again in 1 s" w.err
	kill -TERM "$w_pid"
	expect_status 0 w 30
	worker --setup -q "$queue"
	put_by_customer a3 a4
	spawn v worker -q "$queue" --attempts 2 --delays 100ms --order-by header:customer sh -c 'b=$(cat)
		echo "$b" >>log; [ $b != a3 ]'
	await 30 eval '[ "$(count a4)" -eq 1 ]'
	[ "$(of '[34]')" = "a3 a3 a4" ]
	await_depth 30 1 "$queue.dead"
}

@test "when the worker stops, those behind a running one go back after it, in order" {
	put_by_customer a1 a2 a3
	spawn w worker -q "$queue" -P 2 --order-by header:customer sh -c 'cat >>log; until [ -e go ]; do sleep 0.05; done'
	await_log a1 log 30
	await_depth 30 0 "$queue"
	end_worker
	[ "$(depth "$queue")" -eq 0 ]
	touch go
	expect_status 0 w 30
	[ "$(cat log)" = a1 ]
	run -0 receive -q "$queue" --until-empty
	[ "$output" = "a2"$'\n'"a3" ]
}

@test "what fails when the worker ends is still the first" {
	for type in classic quorum; do
		queue declare --queue-type="$type" "$queue.$type"
		for body in a1 a2 a3; do send -q "$queue.$type" "$body"; done
		run -127 worker -q "$queue.$type" --order-by routing-key ./none
		run -0 worker -q "$queue.$type" --order-by routing-key --max-jobs 1 false
		run -0 receive -q "$queue.$type" --until-empty
		[ "$output" = $'a1\na2\na3' ]
	done
}

# bats test_tags=slow
@test "a single active consumer hands over in order, however it ends or pauses" {
	local job='read -r n; sleep 0.02; echo "$NAME $n" >>log'
	worker --setup -q "$queue" --arg x-single-active-consumer=true
	seq 200 | send -q "$queue" -l
	NAME=first spawn w worker -q "$queue" --order-by routing-key sh -c "$job"
	await_log first log 30
	NAME=second spawn v worker -v -q "$queue" --order-by routing-key --max-jobs 20 sh -c "$job"
	await_log "connected to" v.err 30
	kill -USR1 "$w_pid"
	await_log paused w.err 30
	kill -USR1 "$w_pid"
	await_log "resumed" w.err 30
	kill -TERM "$w_pid"
	expect_status 0 w 30
	expect_status 0 v 60
	NAME=third worker -q "$queue" --order-by routing-key --until-empty sh -c "$job"
	[ "$(cut -d ' ' -f 1 log | uniq | tr '\n' ' ')" = "first second third " ]
	cut -d ' ' -f 2 log | cmp - <(seq 200)
}

# bats test_tags=slow
@test "killed in the middle: nothing is lost, and nothing overtakes" {
	for i in $(seq 10 29); do put_by_customer "a$i" "b$i"; done
	spawn w worker -q "$queue" -P 4 --order-by header:customer sh -c 'echo "$(cat)" >>log'
	await 30 eval '[ "$(count .)" -gt 10 ]'
	kill -KILL "$w_pid"
	await_end "$w_pid"
	await_consumers 30 0 "$queue"
	run -0 worker -q "$queue" -P 4 --order-by header:customer --until-empty sh -c 'echo "$(cat)" >>log2'
	for key in a b; do
		grep "$key" log | sort -c
		grep "$key" log2 | sort -c
		[ "$(cat log log2 | grep "$key" | sort -u | wc -l)" -eq 20 ]
	done
	[ "$(depth "$queue")" -eq 0 ]
}

@test "what waited for a message that is dead starts at once, not at the next heartbeat" {
	worker --setup -q "$queue" --attempts 1
	put_by_customer a1 a2 a3
	run worker -q "$queue" -P 3 --order-by header:customer --attempts 1 --heartbeat 120 --until-empty --timeout 40 \
		-- sh -c 'cat >>ran; exit 65'
	[ "$(cat ran)" = a1a2a3 ]
}

# bats test_tags=slow
@test "a paused worker does not end for having nothing to do" {
	put_by_customer a1
	spawn w worker -q "$queue" --order-by header:customer --idle-timeout 2 sh -c 'cat >>log
		until [ -e go ]; do sleep 0.05; done; echo >>finished'
	await_log a1 log 30
	kill -USR1 "$w_pid"
	await_log paused w.err 30
	touch go
	await 30 test -s finished
	worker -q "$queue" --idle-timeout 2 cat
	kill -USR1 "$w_pid"
	expect_status 0 w 30
	grep -q "resumed" w.err
}

# bats test_tags=slow,timing
@test "paused while the first one waits for its next attempt: it is still the first" {
	put_by_customer a1 a2
	spawn w worker -q "$queue" --order-by header:customer sh -c 'b=$(cat); echo "$b" >>log; [ "$b" != a1 ] || [ -e go ]'
	await_log "trying again in 1 s" w.err 30
	kill -USR1 "$w_pid"
	await_log paused w.err 30
	sleep 1.5
	touch go
	kill -USR1 "$w_pid"
	await 30 eval '[ "$(count a)" -eq 3 ]'
	[ "$(of a)" = "a1 a1 a2" ]
	kill -TERM "$w_pid"
	expect_status 0 w 30
}
