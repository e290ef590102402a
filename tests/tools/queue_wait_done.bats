# SPDX-License-Identifier: MIT
# queue wait --done, and the progress line of queue wait.
# shellcheck disable=SC2154 # set by add_guest

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_control management
	cd "$BATS_TEST_TMPDIR" || return
	q=q$BATS_TEST_NUMBER
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
}

@test "the management API is asked for a name without its carriage return, as the warning says" {
	local used="so '$q' is used" cr=$'\r'
	queue declare --queue-type classic "$q"
	run -0 queue wait --done "$q$cr"
	[[ $output == *"$used"* ]]
	run -0 queue check -W 60 --max-unacked 0 "$q$cr"
	[[ $output == *"$used"*'QUEUE OK'*'unacked 0'* ]]
	run -0 queue info "$q$cr"
	[[ $output == *"$used"*"$q, "*classic* && $output != *'\r'* ]]
	run -0 --separate-stderr queue stat "[q]${q#q}$cr"
	[ "$output" = "$q 0 0" ]
}

# One job fails so many times, and the wait must outlast its last attempt.
outlasts_retries() { # FAILURES JOB-SECS WORKER-OPTION...
	local options=(-q "$q" --attempts 99 --hold 0 "${@:3}")
	worker --setup "${options[@]}"
	# shellcheck disable=SC2016 # for the job's shell
	spawn w worker "${options[@]}" -- sh -c 'sleep "$2"; [ "$AMQP_ATTEMPT" -gt "$1" ] && touch finished' sh "$1" "$2"
	work-publish -q "$q" job
	queue wait --done -W 180 "$q"
	[ -e finished ]
}

# bats test_tags=slow
@test "--done outlasts the retries in quorum queues" { outlasts_retries 6 1 --delays 2s,4s; }

# bats test_tags=slow
@test "--done outlasts retries that are shorter than its usual pause" { outlasts_retries 9 2 --delays 300ms; }

@test "--done outlasts the retries in classic queues" {
	outlasts_retries 3 0 --delays 300ms,600ms --retry-type classic --queue-type classic
}

# bats test_tags=slow
@test "--done outlasts native retries" {
	can_delay || skip 'needs RabbitMQ 4.3'
	outlasts_retries 1 0 --delays 20s --retry-type native
}

# bats test_tags=timing
@test "only --done waits for retry queues, and only for those of its queue" {
	local odd='[a]* b'
	for name in "$odd" "$odd.delay.5m" "$odd.dead" "$odd.x.delay.5m"; do queue declare --queue-type classic "$name"; done
	for name in "$odd.dead" "$odd.x.delay.5m"; do send -q "$name" x; done
	run -0 queue wait --done "$odd"
	[ "$output" = "queue wait: queue '$odd.dead' holds 1 failed job" ]
	send -q "$odd.delay.5m" x
	queue wait --drained "$odd"
	run -1 queue wait --done -W 3 "$odd"
	[ "$output" = "queue wait: timed out after 3 s: queue '$odd.delay.5m' still has 1 message" ]
}

@test "retry queues may come and go during the wait" {
	for name in "$q" "$q.delay.1m"; do queue declare --queue-type classic "$name"; done
	send -q "$q.delay.1m" x
	spawn_terminal waiter "queue wait --done $q"
	await_log 'waiting: the retry queue for 1m still has 1 message; no consumer' waiter.out 30
	fill "$q.delay.2m" 2 --queue-type classic
	queue delete --force "$q.delay.1m"
	await_log 'waiting: the retry queue for 2m still has 2 messages' waiter.out 30
	queue purge "$q.delay.2m"
	expect_status 0 waiter 30
}

# bats test_tags=slow
@test "a dead letter that has left its retry queue and not arrived is not done" {
	queue declare --queue-type classic "$q"
	queue declare --queue-type quorum --message-ttl 1s --dead-letter-exchange '' --dead-letter-routing-key nowhere \
		--dead-letter-strategy at-least-once --overflow reject-publish "$q.retry.1s"
	send -q "$q.retry.1s" x
	await_depth 60 0 "$q.retry.1s"
	run -1 queue wait --done -W 20 "$q"
	[ "$output" = "queue wait: timed out after 20 s: queue '$q.retry.1s' still has 1 message" ]
}

@test "--done needs a queue, and excludes --messages" {
	run -64 queue wait --done
	run -64 queue wait --done --messages 1 "$q"
	[[ $output == 'queue wait: --done and --messages exclude each other'* ]]
}

@test "a terminal shows what is awaited, and the line is removed at the end" {
	spawn_terminal filled "queue wait --messages 3 $q"
	await_log 'waiting: the queue does not exist' filled.out 30
	fill "$q" 2 --queue-type classic
	await_log 'waiting: the queue has 2 of 3 messages *'$'\r' filled.out 30
	send -q "$q" x
	expect_status 0 filled 30
	spawn_terminal waiter "queue wait --drained $q"
	await_log 'waiting: the queue still has 3 messages; no consumer' waiter.out 30
	spawn w worker -q "$q" --prefetch 3 -P 3 -- sh -c 'until [ -e finish ]; do sleep 0.1; done'
	await_log 'waiting: the queue still has 3 unacknowledged messages *'$'\r' waiter.out 30
	touch finish
	expect_status 0 waiter 30
	[[ $(<waiter.out) =~ $'\r'\ +$'\r'$ ]]
	run -1 grep -q ' of .* consumer' waiter.out
}

# The broker's slow answer of two zeros is what it also gives for a queue without a leader.
@test "the progress line does not show an unknown count as zero" {
	queue declare --queue-type quorum "$q"
	spawn_terminal waiter "queue wait --done $q"
	await_log 'waiting: the queue seems empty, but has no fresh statistics yet' waiter.out 30
	spawn_proxy --stall 50.10
	run -0 on_terminal "queue wait --empty -u $through$vhost $q"
	[[ $output == *'waiting: the queue cannot be counted'* ]]
}

@test "--done counts the failed jobs that an earlier run left, and keeps its status" {
	queue declare --queue-type classic "$q"
	queue declare --queue-type quorum "$q.dead"
	run -0 queue wait --done "$q"
	[ -z "$output" ]
	send -q "$q.dead" x
	run -0 queue wait --done "$q"
	[ "$output" = "queue wait: queue '$q.dead' holds 1 failed job" ]
	run -0 queue wait --drained "$q"
	[ -z "$output" ]
}

as_worker() { # COMMAND...
	AMQP_URL=$guest_url "$@"
}

# The manual's permissions for a worker.  RabbitMQ 4.3 then refuses to count the other queues over AMQP.
add_worker() {
	need_control ctl
	add_guest "rmq-test-$q" '' '^amq\.default$' "^$q\$"
	"$broker" ctl set_user_tags "rmq-test-$q" management >/dev/null
}

# bats test_tags=slow
@test "--done needs only a worker's permissions" {
	local options=(-q "$q" --attempts 5 --delays 2s --hold 0)
	add_worker
	worker --setup "${options[@]}"
	spawn w worker "${options[@]}" -- sh -c 'sleep 2; false'
	work-publish -q "$q" job
	run -0 as_worker queue wait --done -W 180 "$q"
	[ "$output" = "queue wait: queue '$q.dead' holds 1 failed job" ]
	send -q "$q.retry.2s" x
	run -0 as_worker queue wait --done -W 180 "$q"
	[ "$output" = "queue wait: queue '$q.dead' holds 2 failed jobs" ]
	delete_guest "rmq-test-$q"
}

# bats test_tags=slow,timing
@test "a number of failed jobs that is unknown is not taken for zero" {
	add_worker
	queue declare --queue-type classic "$q"
	fill "$q.dead" 2 --queue-type quorum
	run -0 as_worker queue wait --done -W 1 "$q"
	if as_worker queue stat "$q.dead"; then
		[ "$output" = "queue wait: queue '$q.dead' holds 2 failed jobs" ]
	else
		[ "$output" = "queue wait: warning: cannot tell whether queue '$q.dead' holds failed jobs" ]
	fi
	delete_guest "rmq-test-$q"
}
