#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What becomes of a failed job when its worker reaches --count, --max-jobs or a time limit.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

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
@test "in an alarm, a signal or --grace 0 leaves the status 0 after a failed batch beyond --max-jobs" {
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

# bats test_tags=harm,oldbroker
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
