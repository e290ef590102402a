#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# How often a worker requeues a failed job, also if a full queue refuses its copy.
# shellcheck disable=SC2030,SC2031 # each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }

setup() {
	setup_case
	write_suffix_job
}

teardown() { teardown_case; }

requeues_once() { # STATUS ARG...
	queue declare --queue-type quorum "$queue"
	put job=3
	run "-$1" timeout 60 worker -q "$queue" "${@:2}"
	run -0 requeues
	[ "$output" -eq 1 ]
}

@test "one requeue: the action stop" { requeues_once 70 --exit-map 3=stop ./job; }
@test "one requeue: the action stop, resident" { requeues_once 70 --exit-map 3=stop --resident ./job; }
@test "one requeue: the action stop, in a batch" { requeues_once 70 --exit-map 3=stop --batch 2,0.05 ./job; }
@test "one requeue: the action stop, in order" { requeues_once 70 --exit-map 3=stop --order-by routing-key ./job; }
@test "one requeue: --halt-after" { requeues_once 75 --halt-after 1 ./job; }
@test "one requeue: a failure of the last job" { requeues_once 0 --max-jobs 1 ./job; }

@test "one requeue: a command that cannot start" {
	echo '#!/no/interpreter' >job
	requeues_once 127 ./job
}

@test "one requeue: output that cannot be written" {
	[ -c /dev/full ] || skip 'no /dev/full'
	queue declare --queue-type quorum "$queue"
	put job
	run -74 sh -c 'worker -q "$0" --tag cat >/dev/full' "$queue"
	[ "$(requeues)" -eq 1 ]
}

@test "one requeue: a denied copy" {
	need_control ctl vhosts
	worker --setup -q "$queue" --attempts 1
	put job=3
	add_guest "rmq-test-$queue" '' '' "^$queue"
	run -77 timeout 60 worker -u "$guest_url" -q "$queue" --attempts 1 ./job
	[ "$(requeues)" -eq 1 ]
}

# bats test_tags=core
@test "failures without a dead-letter queue do not use up a low delivery limit" {
	local -a limit=()
	! limits_classic || limit=(--delivery-limit 3) # Before RabbitMQ 4.3, every requeue counts.
	queue declare --queue-type quorum --delivery-limit 3 "$queue"
	put job
	spawn_proxy --trace trace
	for _ in {1..6}; do run -1 worker -u "$through$vhost" -q "$queue" "${limit[@]}" -c 1 -W 30 false; done
	await_depth 10 1 "$queue"
	run -1 grep rejected trace
}

@test "no warning that a queue from --setup drops what is requeued" {
	worker --setup -q "$queue"
	put quick{1..5}
	for _ in 1 2 3; do
		run -0 worker -q "$queue" -p 5 --max-jobs 1 ./job
		[ "$output" = '' ]
	done
}

# Each message that this queue refuses leaves a dead letter in $queue.refused.
declare_full() { # QUEUE
	queue declare --queue-type classic "$queue.refused"
	queue declare --queue-type classic --max-length 1 --overflow reject-publish-dlx --dead-letter-exchange '' \
		--dead-letter-routing-key "$queue.refused" "$1"
	send -q "$1" filler
}

copies_once() { # BODY
	put "$1"
	run timeout 60 worker -q "$queue" --delays 1h --retry-time 0 --max-jobs 1 ./job
	[[ $status == 0 || $status == 75 ]]
	await 10 holds 1 "$queue.refused"
	[ "$(depth "$queue.refused")" -eq 1 ]
	[ "$(get_pika "$queue")" = "$1" ]
}

@test "--retry-time 0: a refused dead letter is published once, and the original stays" {
	declare_full "$queue.dead"
	queue declare "$queue.retry.1h"
	copies_once job=65
}

@test "--retry-time 0: a refused retry is published once, and the original stays" {
	declare_full "$queue.retry.1h"
	queue declare "$queue.dead"
	copies_once job=1
}

# bats test_tags=slow
@test "-c 1 requeues and exits if its full work queue rejects the copy" {
	queue declare "$queue" --max-length 1 --overflow reject-publish
	put bad
	spawn w worker -q "$queue" -c 1 --attempts 3 sh -c 'echo >>log; until [ -e go ]; do sleep 0.1; done; false'
	await 30 has_run 1
	put filler
	touch go
	expect_status 1 w
	[ "$(get_pika "$queue" 2 | xargs)" = 'bad filler' ]
}
