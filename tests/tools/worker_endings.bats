#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What becomes of a failed job when its worker reaches a limit, or believes that the queue is finished.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=endings_$BATS_TEST_NUMBER
	touch log
}

teardown() {
	touch go
	end_spawned
}

# A worker that waited for this delay would outlast every wait of a case.
long=(--attempts 3 --delays 4m --hold 4m)

next_attempt() { worker -q "$queue" --attempts 3 -c 1 -W 60 sh -c 'echo "$AMQP_ATTEMPT"'; }

# The time limit is doubled until the machine is fast enough to run the job within it.
fail_at_time_limit() { # DELAY-FACTOR OPTION...
	put bad
	for secs in 2 4 8 16; do
		run timeout 100 worker -q "$queue" --attempts 3 --delays $((secs * $1 * 1000))ms --hold 1h -W $secs "${@:2}" \
			sh -c 'now_ms >>log; false'
		[[ ! -s log || $output == *'terminating running commands'* ]] || break
		: >log
	done
	[ "$status" = 0 ]
	[ "$(wc -l <log)" = 1 ]
}

# Limits

@test "a signal ends the wait at a limit, and the attempt stays counted" {
	for limit in --count=1 --max-jobs=1; do
		put bad
		spawn w worker -q "$queue" "${long[@]}" $limit false
		await_log 'it goes back to its queue in 240 s$' w.err
		kill -TERM "$w_pid"
		await_end "$w_pid"
		[ "$(next_attempt)" = 2 ]
	done
}

@test "-W waits out a short delay and exits with 0, even with --grace 0" {
	fail_at_time_limit 1 --grace 0
	[ $(($(now_ms) - $(<log))) -ge $((secs * 1000)) ]
	[ "$(next_attempt)" = 2 ]
}

@test "-W does not wait for a delay of over 30 s, and the attempt stays counted" {
	fail_at_time_limit 100
	[ "$(next_attempt)" = 2 ]
}

# bats test_tags=harm
@test "-W gives up a copy that an alarm blocks, and exits with 0" {
	need_control ctl
	worker --setup -q "$queue" "${long[@]}"
	put bad
	"$broker" ctl set_vm_memory_high_watermark 0
	run timeout 100 worker -q "$queue" "${long[@]}" -W 10 --grace 7 false
	"$broker" ctl set_vm_memory_high_watermark 0.6
	[ "$status" = 0 ]
	[[ $output == *'no confirm came in time, so its job may run twice; it goes back to its queue'* ]]
	await 60 holds 1 "$queue"
}

# bats test_tags=harm
@test "-W waits for the copy of a long delay and duplicates nothing; beyond --grace, it is 75" {
	need_control ctl
	for name in "$queue" "$queue.late"; do
		worker --setup -q "$name" --delays 1h
		send -q "$name" bad
	done
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn w worker -q "$queue" --delays 1h -W 10 --grace 10m false
	run worker -q "$queue.late" --delays 1h -W 10 --grace 8 false
	"$broker" ctl set_vm_memory_high_watermark 0.6
	[ "$status" = 75 ]
	expect_status 0 w
	await_depth 60 1 "$queue.retry.1h"
	[ "$(depth "$queue")" = 0 ]
}

# bats test_tags=harm
@test "-W in an alarm exits with 0 only if the stop caused the copy, whatever the attempt" {
	local options=(--delays '1s,1h' -W 15 --grace 25)
	need_control ctl
	for name in late long counted; do worker --setup -q "$queue.$name" --delays 1s,1h; done
	send -q "$queue.late" job
	send -q "$queue.long" -H x-attempt:int=1 -H x-later:int=1 job
	send -q "$queue.counted" job
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn late worker -q "$queue.late" "${options[@]}" sh -c 'sleep 15; exit 75' # outlasts -W
	spawn long worker -q "$queue.long" "${options[@]}" sh -c 'exit 75'
	spawn counted worker -q "$queue.counted" "${options[@]}" -c 1 false
	for pid in "${spawned[@]}"; do run await_end "$pid" 100; done
	"$broker" ctl set_vm_memory_high_watermark 0.6
	expect_status 0 late
	expect_status 75 long
	expect_status 75 counted
	grep -q 'no confirm came in time, so its job may run twice' late.err
}

# bats test_tags=harm
@test "in an alarm, -c and --max-jobs exit with 75, unless a copy only carries the count of an earlier retry" {
	local options=(--attempts 3 --hold 1m --grace 5) late=(-W 15 sh -c 'sleep 15; false') # outlasts -W
	need_control ctl
	for name in counted last moved; do worker --setup -q "$queue.$name" "${options[@]}" --delays 40s,1h; done
	worker --setup -q "$queue.held" "${options[@]}" --delays 12s
	for name in counted last moved held; do printf 'bad\ngood\n' | send -l -q "$queue.$name"; done
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn counted worker -q "$queue.counted" "${options[@]}" --delays 40s,1h -c 1 "${late[@]}"
	spawn last worker -q "$queue.last" "${options[@]}" --delays 40s,1h --max-jobs 1 "${late[@]}"
	spawn moved worker -q "$queue.moved" "${options[@]}" --delays 40s,1h --max-jobs 2 grep -q good
	spawn held worker -q "$queue.held" "${options[@]}" --delays 12s --max-jobs 2 grep -q good
	for pid in "${spawned[@]}"; do run await_end "$pid" 100; done
	"$broker" ctl set_vm_memory_high_watermark 0.6
	for name in counted last moved; do expect_status 75 $name; done
	expect_status 0 held
}

# bats test_tags=harm
@test "a signal ends the wait for an optional copy that an alarm blocks" {
	need_control ctl
	worker --setup -q "$queue" --delays 40s,1h --hold 1m
	put job
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn w worker -q "$queue" --delays 40s,1h --hold 1m -W 8 --grace 10m false
	run await_log 'failed messages are held' w.err
	warned=$status
	kill -TERM "$w_pid"
	run await_end "$w_pid"
	"$broker" ctl set_vm_memory_high_watermark 0.6
	[ "$warned" = 0 ]
	[ "$status" = 0 ]
	expect_status 0 w
	await_depth 10 1 "$queue"
}

# The second job fails when the broker has already blocked the first one's copy.
# bats test_tags=harm
@test "a copy that an alarm blocks at the time limit is not followed by another one" {
	need_control ctl
	worker --setup -q "$queue" --delays 1s,1h
	put first second
	receive --peek -q "$queue"
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn w worker -q "$queue" --delays 1s,1h -P 2 -W 15 --grace 20 sh -c 'sleep 15 # outlasts -W
		grep -q first || until grep -q "failed messages are held" w.err; do sleep 0.1; done; false'
	run await_end "$w_pid" 100
	"$broker" ctl set_vm_memory_high_watermark 0.6
	expect_status 0 w
	grep -q 'no confirm came in time' w.err
	run ! grep 'requeued messages are held' w.err
	await_depth 10 2 "$queue"
}

# bats test_tags=harm
@test "in an alarm, the runs of a failed batch beyond --max-jobs leave the status 0" {
	local -A policies=([queued]='--delays 1h' [held]='--delays 1s,1h' [waited]='--delays 1s' [dead]='--attempts 1')
	need_control ctl
	for name in "${!policies[@]}"; do
		# shellcheck disable=SC2086 # several words
		worker --setup -q "$queue.$name" ${policies[$name]}
		printf 'bad\ngood\ngood\n' | send -l -q "$queue.$name"
	done
	"$broker" ctl set_vm_memory_high_watermark 0
	for name in "${!policies[@]}"; do
		# shellcheck disable=SC2086 # several words
		spawn "$name" worker -q "$queue.$name" ${policies[$name]} --grace 5 --batch 3,60 --max-jobs 1 sh -c '! grep -q bad'
	done
	for pid in "${spawned[@]}"; do run await_end "$pid" 100; done
	"$broker" ctl set_vm_memory_high_watermark 0.6
	for name in "${!policies[@]}"; do expect_status 0 "$name"; done
	for name in "${!policies[@]}"; do
		grep -q 'no confirm came in time, so its job may run twice' "$name.err"
		[ "$(receive -q "$queue.$name" --until-empty | sort -u)" = bad ]
	done
}

# bats test_tags=harm
@test "in an alarm, a signal or --grace 0 leaves that status 0 too" {
	local options=(--delays 1h --batch '3,60' --max-jobs 1)
	need_control ctl
	for name in signalled hasty; do
		worker --setup -q "$queue.$name" --delays 1h
		printf 'bad\ngood\ngood\n' | send -l -q "$queue.$name"
	done
	"$broker" ctl set_vm_memory_high_watermark 0
	spawn hasty worker -q "$queue.hasty" "${options[@]}" --grace 0 sh -c '! grep -q bad'
	spawn signalled worker -q "$queue.signalled" "${options[@]}" --grace 10 sh -c '! grep -q bad'
	run await_log 'failed messages are held' signalled.err
	kill "$signalled_pid"
	for pid in "${spawned[@]}"; do run await_end "$pid" 100; done
	"$broker" ctl set_vm_memory_high_watermark 0.6
	for name in signalled hasty; do
		expect_status 0 $name
		grep -q 'no confirm came in time, so its job may run twice' $name.err
	done
}

# bats test_tags=harm
@test "a stop warns of the duplicate that a blocked replacement can leave" {
	need_control ctl
	limits_classic || skip "this broker does not count basic.nack"
	queue declare --queue-type quorum "$queue"
	worker --setup -q "$queue" --delays 1h
	put later
	receive --peek -q "$queue"
	"$broker" ctl set_vm_memory_high_watermark 0
	run timeout 100 worker -q "$queue" --delays 1h --exit-map 3=nack-requeue --max-jobs 1 sh -c 'exit 3'
	"$broker" ctl set_vm_memory_high_watermark 0.6
	[ "$status" = 0 ]
	[[ $output == *'warning: the broker did not confirm the copy of 1 requeued message, which may arrive twice'* ]]
}

fail_batch_after_time_limit() {
	rm -f go w.out
	spawn_terminal w "worker -q $queue --attempts 1 --batch 3,60 -W 8 sh -c 'until [ -e go ]; do sleep 0.1; done; false'"
	await_log 'time limit reached' w.out
	touch go
	await_end "$w_pid"
}

@test "a batch that fails after the time limit keeps its place once, and is then tried one by one" {
	worker --setup -q "$queue" --attempts 1
	put a bad c
	fail_batch_after_time_limit
	await_depth 60 3 "$queue"
	run -0 --separate-stderr receive -q "$queue" --peek -J
	[[ ${#lines[@]} = 3 && $output != *x-origin-queue* ]]
	fail_batch_after_time_limit
	run -1 worker -q "$queue" --attempts 1 --batch 3 --until-done sh -c 'paste -s | tee -a log | grep -qv bad'
	[ "$(<log)" = $'a\nbad\nc' ]
}

@test "an open breaker ends the single jobs beyond --max-jobs" {
	put {1..20}
	run -0 worker -q "$queue" --attempts 3 --delays 1h --batch 20,60 --max-jobs 1 false
	await_depth 10 10 "$queue"
}

@test "a limit does not wait if no attempt was used" {
	put early
	spawn w worker -q "$queue" "${long[@]}" --max-jobs 1 sh -c 'exit 75'
	expect_status 0 w
	[ "$(next_attempt)" = 1 ]
}

@test "a limit does not wait if a retry queue exists" {
	put bad
	spawn w worker -q "$queue" --attempts 3 --delays 4m,1h --hold 4m --max-jobs 1 false
	expect_status 0 w
	await_depth 10 1 "$queue.retry.1h"
}

@test "with --order-by, a limit neither waits nor copies" {
	put bad next
	spawn w worker -q "$queue" "${long[@]}" --order-by routing-key --max-jobs 1 false
	expect_status 0 w
	[ "$(next_attempt)" = 1 ]
	[ "$(get_pika "$queue")" = next ]
}

@test "the last failed batch is tried one by one beyond --max-jobs, and is nobody's attempt" {
	put a bad c
	run -0 worker -q "$queue" --attempts 3 --delays 100ms --batch 3,1m --max-jobs 1 sh -c 'xargs | tee -a log | grep -qv bad'
	[ "$(<log)" = $'a bad c\na\nbad\nc' ]
	[ "$(next_attempt)" = 2 ]
	[ "$(depth "$queue")" = 0 ]
}

# --until-done and --until-empty

# A real publisher could pause for a second on a busy machine, so these cases measure the quiet second itself.
stayed_quiet() { [ $(($(now_ms) - $(tail -n 1 log))) -ge 900 ]; }

@test "--until-done waits for a publisher during its first second" {
	put job
	now_ms >log
	worker -q "$queue" --until-done true
	stayed_quiet
}

@test "--until-done waits a quiet second if messages have arrived since its start" {
	put slow
	spawn w worker -q "$queue" --until-done sh -c 'now_ms >>log; grep -q slow || exit 0
		sleep 1.5; until [ -e go ]; do sleep 0.1; done'
	await 30 test -s log
	put late
	touch go
	expect_status 0 w
	stayed_quiet
	[ "$(wc -l <log)" = 2 ]
}

@test "--until-done ends with 1 once the broker has dead-lettered a requeued job" {
	worker --setup -q "$queue" --arg x-delivery-limit=2
	publish_pika '' "$queue.dead" earlier
	put 65 4
	spawn w worker -q "$queue" --exit-map 4=reject-requeue --until-done sh -c 'exit "$(cat)"'
	expect_status 1 w
	await_depth 10 3 "$queue.dead"
}

@test "earlier dead letters and the worker's own do not account for a missing job" {
	can_delay || skip "this broker does not delay what is rejected"
	worker --setup -q "$queue" --arg x-delayed-retry-type=all --arg x-delayed-retry-min=4000
	publish_pika '' "$queue.dead" earlier
	put 65 4
	run -1 worker -q "$queue" --exit-map 4=reject-requeue --until-done -W 60 sh -c 'status=$(cat)
		! mkdir "$status" 2>/dev/null || exit "$status"; echo "$status" >>log'
	[ "$(<log)" = 4 ]
}

leaves_retry() { # TYPE NOTICE
	local options=(-q "$queue" --attempts 2 --delays 1h --retry-type "$1")
	worker --setup "${options[@]}"
	put good
	run -0 worker "${options[@]}" --until-empty grep -q good
	[ -z "$output" ]
	put good bad
	run -0 worker "${options[@]}" --until-empty grep -q good
	[[ ${lines[-1]} =~ ^worker:\ ($2)'; --until-empty does not wait for retry queues, but --until-done does'$ ]]
	put good
	run -0 worker "${options[@]}" --until-empty true # a later run of cron
	[ -z "$output" ]
}

@test "--until-empty tells a script that it leaves a job in a quorum retry queue" {
	leaves_retry quorum "'$queue.retry.1h' still has 1 job to retry"
}

@test "so it does with a classic delay queue" {
	leaves_retry classic "'$queue' still has jobs to retry|'$queue.delay.1h' still has 1 job to retry"
}

@test "so it does with native retries" {
	can_delay || skip "this broker does not delay what is rejected"
	leaves_retry native "'$queue' still has jobs to retry"
}

@test "--until-empty waits for its own reject-requeue on a quorum queue" {
	queue declare "$queue" --queue-type quorum
	put job
	worker -q "$queue" --exit-map strict --until-empty sh -c 'now_ms >>log; [ "$(wc -l <log)" = 5 ] || exit 4'
	[ "$(wc -l <log)" = 5 ]
	[ "$(depth "$queue")" = 0 ]
}

@test "it waits a second for a requeue that does not return" {
	queue declare "$queue" --queue-type quorum --delivery-limit 0
	put job
	run -1 timeout 60 worker -q "$queue" --exit-map strict --until-empty --delivery-limit=-1 --attempts 2 \
		sh -c 'now_ms >>log; exit 4'
	stayed_quiet
}

@test "it ends beside a steady publisher, although a job has failed once" {
	queue declare "$queue" --queue-type quorum
	put job
	seq 1000 >input
	spawn steady send -q "$queue" -l -f input --rate 2
	spawn w worker -q "$queue" --until-empty sh -c '! mkdir failed 2>/dev/null'
	expect_status 0 w
}

# The quiet second outlasts each of these limits, so a slow start can only cause a status of 1.
@test "a time limit that ends the wait for a publisher is no failure of --until-done" {
	for limit in --timeout=1 --idle-timeout=0.8; do
		await 30 eval 'put a b && worker -q "$queue" --until-done $limit true 2>errors'
		[ ! -s errors ]
	done
	put slow left
	run -1 worker -q "$queue" --until-done -W 3 sleep 3
}

# Native retries

kill_workers() { # N ATTEMPTS
	can_delay || skip "this broker does not delay what is rejected"
	options=(-q "$queue" --retry-type native --delays '2s,1m' --attempts "$2" -W 60)
	worker --setup "${options[@]}"
	put job
	for _ in $(seq "$1"); do run -137 worker "${options[@]}" sh -c 'kill -KILL $PPID'; done
}

@test "a job that has killed a worker in each native attempt is dead, and --until-done waits for that" {
	kill_workers 2 2
	run -1 worker "${options[@]}" --until-done tee log
	[[ $output == *": not run, because the queue has counted all of its attempts; it goes to '$queue.dead'"* ]]
	[ ! -s log ]
	[ "$(get_pika "$queue.dead")" = job ]
}

@test "with native retries and --attempts 1, a job runs again after one killed worker" {
	kill_workers 1 1
	run -0 worker "${options[@]}" --until-done tee log
	[ "$(<log)" = job ]
	[ "$(depth "$queue.dead")" = 0 ]
}

@test "where messages wait in the worker, kills may be due to another job, so the job still runs" {
	for option in --prefetch=10 --rate=10 --health-check=true; do
		kill_workers 2 2
		run -0 worker "${options[@]}" $option --until-done tee "log$option"
		[ "$(<"log$option")" = job ]
	done
}

@test "the messages that killed workers had prefetched behind their job still run" {
	kill_workers 0 2
	put a b c
	for _ in 1 2; do
		spawn w worker "${options[@]}" --prefetch 4 sh -c 'touch began; exec sleep 600'
		await 60 rm began
		await_depth 60 0 "$queue"
		end_spawned
	done
	run -1 worker "${options[@]}" --until-done tee -a log
	[ "$(<log) $(get_pika "$queue.dead")" = 'abc job' ]
}
