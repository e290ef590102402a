#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# When --until-empty and --until-done regard a queue as finished, and what they report.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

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

@test "--until-empty tells a script that it leaves a job in a classic delay queue" {
	leaves_retry classic "'$queue' still has jobs to retry|'$queue.delay.1h' still has 1 job to retry"
}

@test "--until-empty tells a script that it leaves a job to a native retry" {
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

@test "--until-empty waits a second for a requeue that does not return" {
	queue declare "$queue" --queue-type quorum --delivery-limit 0
	put job
	run -1 timeout 60 worker -q "$queue" --exit-map strict --until-empty --delivery-limit=-1 --attempts 2 \
		sh -c 'now_ms >>log; exit 4'
	stayed_quiet
}

@test "--until-empty ends beside a steady publisher, although a job has failed once" {
	queue declare "$queue" --queue-type quorum
	put job
	seq 1000 >input
	spawn steady send -q "$queue" -l -f input --rate 2
	spawn w worker -q "$queue" --until-empty sh -c '! mkdir failed 2>/dev/null'
	expect_status 0 w
}

# The quiet second outlasts each of these limits, so a slow start can only cause a status of 1.
# bats test_tags=timing
@test "a time limit that ends the wait for a publisher is no failure of --until-done" {
	# shellcheck disable=SC2034 # used in eval
	for limit in --timeout=1 --idle-timeout=0.8; do
		await 30 eval 'put a b && worker -q "$queue" --until-done $limit true 2>errors'
		[ ! -s errors ]
	done
	put slow left
	run -1 worker -q "$queue" --until-done -W 3 sleep 3
}

@test "--until-empty says what it left in retry queues, in scripts too" {
	options=(-q "$queue" --attempts 2 --delays 10m)
	worker --setup "${options[@]}"
	put 1 2
	run -1 worker "${options[@]}" --until-empty false
	[[ $output == *"still has 2 jobs to retry"* ]]
	run -0 on_terminal "worker ${options[*]} --until-empty true"
	[[ $output == *"'$queue.retry.10m' still has 2 jobs to retry; --until-empty does not wait for retry queues, but --until-done does"* ]]
}

@test "--until-empty warns behind another single active consumer, and takes over from it" {
	local type
	for type in classic quorum; do
		queue declare "$queue.$type" --queue-type $type --single-active-consumer
		seq 2 | work-publish -q "$queue.$type" -l
		spawn active_$type worker -q "$queue.$type" -p 1 \
			sh -c 'touch "$AMQP_QUEUE"; until [ -e go ]; do sleep 0.05; done'
		await 10 test -e "$queue.$type"
		spawn $type worker -q "$queue.$type" --until-empty cat
	done
	for type in classic quorum; do
		await_log "queue '$queue.$type' has 1 message but delivers none to this worker; \
another consumer is probably its single active consumer$" $type.err
	done
	kill -TERM "$active_classic_pid" "$active_quorum_pid"
	touch go
	for type in classic quorum; do
		expect_status 0 $type
		[ "$(cat $type.out)" = 2 ]
		[ "$(wc -l <$type.err)" -eq 1 ]
	done
}

@test "dead letters of several queues are counted together" {
	options=(-q "$queue" -q "$queue.b" --attempts 1)
	worker --setup "${options[@]}"
	put 1
	work-publish -q "$queue.b" 2
	run -1 worker "${options[@]}" -c 2 false
	[ "${lines[-1]}" = "worker: no job succeeded; 2 messages went to dead-letter queues" ]
}
