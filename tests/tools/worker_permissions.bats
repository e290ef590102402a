#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Retries and dead letters of a worker whose user lacks a permission.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

@test "retries need only read on the queue and write on amq.default" {
	restrict '' '^amq\.default$' "^$queue(-plain)?\$"
	worker --setup -q "$queue" --attempts 1
	send -q "$queue" job
	AMQP_URL=$url run -1 worker -q "$queue" --attempts 1 -c 1 false
	await_depth 10 1 "$queue.dead"

	send -q "$queue-plain" job
	AMQP_URL=$url run worker -q "$queue-plain" --attempts 1 --until-empty false
	[[ $status == [67]7 && $output == *"cannot limit the attempts of jobs"* ]]
	await_depth 10 1 "$queue-plain"
	[[ $output == *"there is no queue '$queue-plain.dead'"* || $output == *"cannot declare queue '$queue-plain.dead'"* ]]
	delete_guest "rmq-test-$queue"
}

@test "a user who may not publish is refused, although QUEUE.dead exists" {
	need_control ctl
	worker -q "$queue" --attempts 1 --retry-type classic --idle-timeout 0.1 true
	add_guest "rmq-test-$queue" "^$queue" "^$queue" "^$queue"
	put job
	run -77 worker -u "$guest_url" -q "$queue" --delays 100ms --hold 0 --until-done -W 60 true
	[[ $output == *'(grant the write permission on amq.default; '* ]]
	[ "$(depth "$queue")" = 1 ]
}

@test "where somebody else has set up all queues, a denied copy is 77 and the job stays" {
	need_control ctl
	worker --setup -q "$queue" --attempts 1
	add_guest "rmq-test-$queue" "^$queue" "^$queue" "^$queue"
	put bad
	run -77 worker -u "$guest_url" -q "$queue" --attempts 1 -W 60 false
	await_depth 10 1 "$queue"
}

@test "a denied copy after a run beyond --max-jobs only warns" {
	need_control ctl
	worker --setup -q "$queue" --attempts 1
	add_guest "rmq-test-$queue" '' '' '.*'
	put bad good
	run -0 worker -u "$guest_url" -q "$queue" --attempts 1 --batch 2,60 --max-jobs 1 sh -c '! grep -q bad'
	[[ $output == *'needs write permission on amq.default to retry jobs'* ]]
	[ "$(receive -q "$queue" -c 1 -W 60)" = bad ]
}

@test "a denied retry names the permission, not --setup" {
	need_control ctl vhosts
	worker --setup -q "$queue" --attempts 1
	put 1
	add_guest "rmq-test-$queue" '' '' "^$queue\$"
	spawn w worker -u "$guest_url" -q "$queue" --attempts 1 false
	await_log "user 'rmq-test-$queue' needs write permission on amq.default to retry jobs (--dead-letter=broker needs none)$" w.err
	expect_status 77 w
	run -1 grep -e --setup w.err
}
