#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Retries on queues that worker --setup did not design lose no message, and do not stop the work.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=losses_$BATS_TEST_NUMBER
	touch log
}

teardown() {
	touch go
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "$queue"
	[ -z "${limited:-}" ] || "$broker" ctl clear_vhost_limits -p "$VHOST"
}

unlimited='^worker: warning: failed messages return to their queue without limit: '

has_run() { [ "$(wc -l <log)" -ge "$1" ]; } # TIMES

stop_worker() {
	kill -TERM "$w_pid"
	expect_status 0 w
}

# Delivery limits

# An earlier worker leaves its retry queues beside a queue with a delivery limit.
declare_limited() { # [DECLARE-OPTION...]
	queue declare "$queue" --queue-type quorum --delivery-limit 5 "$@"
	worker -q "$queue" --attempts 6 --until-empty true
	put job
}

outlives_limit() { # STATUS [OPTION...]
	spawn w worker -q "$queue" --exit-map strict "${@:2}" sh -c "echo >>log; exit $1"
	await 30 has_run 8
	stop_worker
	await_depth 10 1 "$queue"
	[ "$(depth "$queue.dead")" = 0 ]
}

warned_of_route() {
	local counts=
	can_delay || counts=', which counts each requeue'
	[ "$(grep -cx "worker: warning: queue '$queue' is not known to dead-letter to '$queue.dead', so the worker keeps \
requeued jobs from its delivery limit$counts, and they can return for ever; let --exit-map retry them, or give \
--delivery-limit=-1 to let the broker dead-letter or drop them" w.err)" = 1 ]
}

@test "reject-requeue loses no job to a delivery limit without a dead-letter exchange, and warns once" {
	declare_limited
	outlives_limit 4
	warned_of_route
}

@test "nor does nack-requeue, which brokers before 4.3 count" {
	declare_limited
	outlives_limit 6
	if can_delay; then [ ! -s w.err ]; else warned_of_route; fi
}

@test "nor does a worker that is restarted after each job" {
	declare_limited
	for _ in {1..8}; do worker -q "$queue" --exit-map strict --max-jobs 1 -W 60 sh -c 'echo >>log; exit 4'; done
	has_run 8
	await_depth 10 1 "$queue"
}

@test "a stop that has to requeue a failed job warns of the limit, despite the retry queues" {
	! can_delay || skip "this broker does not count the worker's requeues"
	need_control ctl
	declare_limited
	for _ in 1 2; do run -0 worker -q "$queue" --order-by routing-key --max-jobs 1 false; done
	[[ $output == *"counts each requeue and is not known to dead-letter to '$queue.dead', so its delivery limit can drop a \
failed job; state the limit with --delivery-limit"* ]]
	add_guest "$queue" '' '' '.*'
	run -1 worker -u "$guest_url" -q "$queue" --exit-map strict -c 1 sh -c 'exit 4'
	[[ $output == *'counts each requeue, and drops messages'* ]]
}

@test "only a route to QUEUE.dead counts as known" {
	declare_limited --dead-letter-exchange amq.direct
	outlives_limit 4
	warned_of_route
}

@test "the warning's remedy lets a bad message reach the queue's own dead-letter exchange" {
	queue declare "$queue.own"
	declare_limited --dead-letter-exchange '' --arg "x-dead-letter-routing-key=$queue.own"
	spawn w worker -q "$queue" --exit-map strict --delivery-limit=-1 sh -c 'exit 4'
	await_depth 30 1 "$queue.own"
}

@test "the action stop gets that warning and that remedy too" {
	! can_delay || skip "this broker does not count the worker's requeues"
	queue declare "$queue.own"
	declare_limited --dead-letter-exchange '' --arg "x-dead-letter-routing-key=$queue.own"
	for _ in 1 2; do run -70 worker -q "$queue" --exit-map strict false; done
	echo "$output" >w.err
	warned_of_route
	for _ in {0..5}; do run -70 worker -q "$queue" --exit-map strict --delivery-limit=-1 false; done
	await_depth 30 1 "$queue.own"
}

@test "a user without the configure permission loses no job to the limit" {
	need_control ctl
	declare_limited
	add_guest "$queue" '' '.*' '.*'
	outlives_limit 4 -u "$guest_url"
	warned_of_route
}

@test "nor does a user without the write permission" {
	need_control ctl
	declare_limited
	add_guest "$queue" '.*' '' '.*'
	outlives_limit 4 -u "$guest_url"
}

@test "with a stated --delivery-limit, the worker stays below it without that warning" {
	declare_limited
	outlives_limit 4 --delivery-limit 5
	run ! grep 'is not known' w.err
}

@test "reject-requeue on a queue from --setup is dead-lettered, with --attempts too" {
	for option in --arg=x-delivery-limit=5 --queue-type=quorum; do
		queue+=x
		worker --setup -q "$queue" --attempts 3 $option
		put job
		spawn w worker -q "$queue" --attempts 3 --exit-map strict sh -c 'exit 4'
		await_depth 30 1 "$queue.dead"
		stop_worker
		[ "$(depth "$queue")" = 0 ]
		run ! grep warning w.err
	done
}

# Routing keys

put_with_key() { # BODY...
	peer bind "$queue" amq.direct "key.$queue"
	for body; do publish_pika amq.direct "key.$queue" "$body"; done
}

retry_all() { # [OPTION...]
	run -0 worker -q "$queue" --delays 100ms --hold 0 --until-done -W 60 "$@" sh -c '[ "$AMQP_ATTEMPT" = 2 ]'
}

@test "the first retry that changes a routing key warns" {
	queue declare "$queue" --dead-letter-exchange amq.topic
	put_with_key a b
	retry_all
	[ "$(grep warning <<<"$output")" = "worker: warning: retries return with the routing key '$queue' instead of \
'key.$queue'; if the queue's dead-letter exchange routes by key, it can drop them: then give --retry-type=classic, \
and otherwise --retry-type=quorum" ]
}

@test "none warns if the key stays, if --retry-type is given, or if dead letters get a fixed key" {
	queue declare "$queue" --dead-letter-exchange amq.topic
	put a
	retry_all
	[[ $output != *warning* ]]
	put_with_key b
	retry_all --retry-type quorum
	[[ $output != *warning* ]]
	queue+=.fixed
	queue declare "$queue" --dead-letter-exchange amq.topic --dead-letter-routing-key fixed
	put_with_key c
	retry_all
	[[ $output != *warning* ]]
}

@test "a copy to the work queue keeps its routing key" {
	declare_queue "$queue"
	put_with_key bad
	run -1 worker -q "$queue" --attempts 3 --delays 100ms -c 1 false
	peer get-json "$queue" >got
	[ "$(json 'it["routing_key"], it["headers"]["x-attempt"]' got)" = "[\"key.$queue\", 1]" ]
}

# Queues that vanish

declares_again() { # SUFFIX [OPTION...]
	declare_queue "$queue"
	spawn w worker -q "$queue" --attempts 2 --delays 100ms --hold 0 "${@:2}" sh -c 'echo "$AMQP_ATTEMPT" >>log; false'
	await_log 'declared the queues' w.err
	drop "$queue.$1"
	put bad
	await_log "^worker: warning: queue '$queue.\($1\|delay.[*]\)' had vanished with any jobs in it, and is declared again$" w.err
	await_depth 30 1 "$queue.dead"
	stop_worker
	[ "$(xargs <log)" = '1 2' ]
}

@test "a deleted dead-letter queue is declared again" { declares_again dead; }
@test "a deleted retry queue is declared again" { declares_again retry.100ms; }
@test "a deleted classic delay queue is declared again" { declares_again delay.100ms --retry-type classic; }

# Limits of the broker

# The limits count a whole virtual host, so the case gets one of its own.
works_at_limit() { # LIMITS
	need_control ctl vhosts
	RMQ_TEST_VHOST=${VHOST}_$BATS_TEST_NUMBER new_vhost
	put good bad
	limited=1
	"$broker" ctl set_vhost_limits -p "$VHOST" "$1"
	spawn w worker -q "$queue" --attempts 1 sh -c 'echo >>log; grep -q good'
	await_log "$unlimited.*limit.* (the worker tries to declare them again when a job fails)$" w.err
	await 30 has_run 2
	"$broker" ctl clear_vhost_limits -p "$VHOST"
	await_log "^worker: declared the queue '$queue.dead' for failed jobs$" w.err 120
	await_depth 120 1 "$queue.dead"
	stop_worker
	drop "$queue.dead"
	put prompt
	"$broker" ctl set_vhost_limits -p "$VHOST" "$1"
	need_steady_broker
	run -0 --separate-stderr worker -q "$queue" --attempts 1 -W 9 --max-jobs 1 cat
	[ "$output" = prompt ]
}

@test "at the limit on queues, the worker warns, works at once, and declares them later" {
	works_at_limit '{"max-queues": 1}'
}

@test "so it does at the limit on connections" { works_at_limit '{"max-connections": 1}'; }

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

# Permissions

@test "a user who may not publish is warned and goes on, although QUEUE.dead exists" {
	need_control ctl
	worker -q "$queue" --attempts 1 --retry-type classic --idle-timeout 0.1 true
	add_guest "$queue" "^$queue" "^$queue" "^$queue"
	put job
	run -0 worker -u "$guest_url" -q "$queue" --delays 100ms --hold 0 --until-done -W 60 sh -c '! mkdir once 2>/dev/null'
	grep "$unlimited.*(grant the write permission on amq.default)$" <<<"$output"
	[ "$(depth "$queue")" = 0 ]
}

@test "where somebody else has set up all queues, a denied copy is 77 and the job stays" {
	need_control ctl
	worker --setup -q "$queue" --attempts 1
	add_guest "$queue" "^$queue" "^$queue" "^$queue"
	put bad
	run -77 worker -u "$guest_url" -q "$queue" --attempts 1 -W 60 false
	await_depth 10 1 "$queue"
}

@test "a denied copy after a run beyond --max-jobs only warns" {
	need_control ctl
	worker --setup -q "$queue" --attempts 1
	add_guest "$queue" '' '' '.*'
	put bad good
	run -0 worker -u "$guest_url" -q "$queue" --attempts 1 --batch 2,60 --max-jobs 1 sh -c '! grep -q bad'
	[[ $output == *'needs write permission on amq.default to retry jobs'* ]]
	[ "$(receive -q "$queue" -c 1 -W 60)" = bad ]
}

# Expiration

@test "retries outlive their expiration with one warning, and get AMQP_EXPIRATION" {
	for hold in 0 10; do
		queue+=x
		declare_queue "$queue"
		spawn w worker -q "$queue" --attempts 3 --delays 4500ms,100ms --hold $hold sh -c 'echo "$AMQP_EXPIRATION"; false'
		await_consumers 30 1 "$queue"
		publish_pika '' "$queue" bad '{"expiration": "3000", "message_id": "m1"}'
		await_depth 30 1 "$queue.dead"
		stop_worker
		[ "$(xargs <w.out)" = '3000 3000 3000' ]
		[ "$(grep warning w.err)" = "worker: warning: message 'm1' is retried although its expiration of 3000 ms \
has passed; a job can check AMQP_EXPIRATION and exit with 65" ]
	done
}

@test "a retry before its expiration gets no warning" {
	work-publish -q "$queue" --expiration 1h job
	retry_all
	[[ $output != *warning* ]]
}
