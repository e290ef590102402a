#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The programs beside a real Celery: tests/interop/celery_app.py is its application and its client.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	/usr/bin/python3 -c 'import celery' || skip "no Celery"
	cd "$BATS_TEST_TMPDIR" || return
	export QUEUE=celery_$BATS_TEST_NUMBER PYTHONPATH=$tests/interop PYTHONDONTWRITEBYTECODE=1
	client=(/usr/bin/python3 "$tests/interop/celery_app.py")
	queue declare "$QUEUE.dead"
	queue declare "$QUEUE" --dead-letter-exchange '' --dead-letter-routing-key "$QUEUE.dead"
}

teardown() { end_spawned; }

spawn_celery() {
	spawn celery /usr/bin/python3 -m celery -A celery_app worker --pool solo \
		--without-gossip --without-mingle --without-heartbeat
}

@test "expect -q sees Celery's task, and leaves it for Celery's worker" {
	expect -q "$QUEUE" -W 60 --filter task=tasks.add --filter '.[0][1]=2' -- "${client[@]}" delay 1 2
	run -1 expect -q "$QUEUE" -W 1 --filter task=tasks.add -- true
	spawn_celery
	await_log '^3$' sums
}

@test "Celery's worker runs a task that send enqueued" {
	send -q "$QUEUE" -C application/json -E utf-8 -H task=tasks.add -H id=1 '[[2, 3], {}, {}]'
	spawn_celery
	await_log '^5$' sums
}

@test "Celery's worker runs a dead letter that move returned" {
	touch broken
	"${client[@]}" delay 20 22
	spawn_celery
	await_depth 60 1 "$QUEUE.dead"
	rm broken
	move --to-origin "$QUEUE.dead"
	await_log '^42$' sums
	[ "$(depth "$QUEUE.dead")" -eq 0 ]
}

@test "a topic-routed task that move returned can retry" {
	export TOPIC=$QUEUE.x
	exchange declare --durable "$TOPIC" topic
	queue bind "$QUEUE" "$TOPIC" 'task.#'
	touch broken flaky
	"${client[@]}" delay 20 22
	spawn_celery
	await_depth 60 1 "$QUEUE.dead"
	rm broken
	move --to-origin "$QUEUE.dead"
	await_log '^42$' sums
	run -67 queue stat task.add
}

@test "Celery's client accepts a reply of worker" {
	spawn w worker -q "$QUEUE" --reply -C application/json -E utf-8 -- \
		jq '{task_id: env.AMQP_CORRELATION_ID, status: "SUCCESS", result: (.[0] | add)}'
	run -0 "${client[@]}" get 4 5
	[ "$output" = 9 ]
}
