# SPDX-License-Identifier: MIT
# queue delete destroys no message without --force, and needs no option for an empty queue.
# shellcheck disable=SC2154 # variables of bats and broker.bash
# bats file_tags=oldbroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=delete_$BATS_TEST_NUMBER
	export AMQP_MANAGEMENT_URL=http://127.0.0.1:1 no_proxy='*'
}

use_api() {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
}

refuses() { # REASON [OPTION...] QUEUE
	run -78 queue delete "${@:2}"
	# shellcheck disable=SC2053 # the reason is a pattern
	[[ $output == "queue delete: cannot delete queue '${*: -1}'"$1 ]]
	queue wait -W 60 "${@: -1}"
}

deletes() { # [OPTION...] QUEUE
	run -0 queue delete "$@"
	[ -z "$output" ]
	run -67 queue stat "${@: -1}"
}

check_types() {
	local type
	for type in classic quorum; do
		fill "$q" 3 --queue-type "$type"
		refuses ': it holds 3 messages; --force deletes it with its messages' "$q"
		refuses ': it holds 3 messages;*' --if-unused "$q"
		[ "$(receive -q "$q" -c 3 | xargs)" = '1 2 3' ]
		deletes --if-unused "$q"
	done
	fill "$q" 3 --queue-type stream
	refuses ': it holds *; --force deletes it with its messages' "$q"
	deletes --force "$q"
	queue declare --queue-type stream "$q.empty"
	refuses " with --if-unused: AMQP does not count a stream's consumers" --if-unused "$q.empty"
	deletes "$q.empty"
	deletes "$q.missing"
}

@test "without the API, each type of queue is kept while it has messages, and deleted right after a drain" {
	check_types
}

@test "with the API, each type of queue is kept while it has messages, and deleted right after a drain" {
	use_api
	check_types
}

@test "--force deletes messages, heeds --if-unused, and excludes --if-empty" {
	fill "$q" 2 --queue-type quorum
	run -64 queue delete --force --if-empty "$q"
	[[ $output == *'--force and --if-empty exclude each other'* ]]
	spawn holder worker -q "$q" -- sleep 600
	await_consumers 30 1 "$q"
	refuses ': it has consumers' --force --if-unused "$q"
	deletes --force "$q"
}

@test "without the API, a quorum queue is kept for a consumer, and for a job in a retry queue of a default delay" {
	worker --setup -q "$q"
	spawn idle receive -q "$q"
	await_consumers 30 1 "$q"
	refuses ': its consumers may hold messages, *; stop them first' "$q"
	kill "$idle_pid"
	await_end "$idle_pid"
	send -q "$q.retry.5m" job
	refuses ": its retry queue '$q.retry.5m' holds 1 message; wait for that with 'queue wait --done'" "$q"
	queue purge "$q.retry.5m"
	send -q "$q.dead" failed
	deletes "$q"
}

@test "with the API, a retry queue of any delay counts, and another queue of a similar name does not" {
	use_api
	queue declare "$q"
	fill "$q.delay.7m" 2 --queue-type classic
	fill "$q.other.retry.5s" 1
	refuses ": its retry queue '$q.delay.7m' holds 2 messages;*" "$q"
	queue purge "$q.delay.7m"
	deletes "$q"
}

# bats test_tags=slow
@test "a quorum queue is kept for the message that its consumer holds, and deleted beside an idle one" {
	use_api
	fill "$q" 1 --queue-type quorum
	spawn holder worker -q "$q" -- sh -c 'touch running; while [ -e running ]; do sleep 0.1; done'
	await 30 test -e running
	refuses ": a client holds 1 of its messages; wait for that with 'queue wait --done'" "$q"
	rm running
	queue wait --done -W 120 "$q"
	deletes "$q"
}

# bats test_tags=slow
@test "a queue that has just delayed a retry by itself is kept" {
	can_delay || skip 'needs RabbitMQ 4.3'
	use_api
	worker --setup -q "$q" --retry-type=native --delays 10m
	send -q "$q" job
	/usr/bin/python3 - "$q" <<-'END'
		import os, sys, pika
		with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
		    channel = connection.channel()
		    channel.basic_reject(channel.basic_get(sys.argv[1])[0].delivery_tag, requeue=True)
	END
	refuses ': it may hold delayed or undeliverable messages, and the management API gave no current count;*' -W 4 "$q"
	run -78 on_terminal "queue delete $q"
	[[ $output == *'waiting for fresh statistics, to see whether the queue is empty'* ]]
	[[ $output == *': it holds 1 delayed or undeliverable message; --force '* ]]
	deletes --force "$q"
}

@test "a delay's own queue is kept while a timer holds a message" {
	send -q "$q" --delay 1024 later
	refuses ": the shared timer queue 'rmq-delay.1024s' holds 1 message; delete it when no delayed message is waiting" \
		"rmq-delay.queue.$q"
	refuses ": the shared timer queue 'rmq-delay.1024s' holds *" rmq-delay.1s
	queue purge rmq-delay.1024s
	deletes "rmq-delay.queue.$q"
}

# bats test_tags=slow
@test "a delay's own queue is kept for a message that its full target has just refused" {
	use_api
	queue declare --queue-type classic --max-length 0 --overflow reject-publish "$q"
	send -q "$q" --delay 1 due
	queue wait --empty -W 60 rmq-delay.1s
	refuses ': it holds 1 delayed or undeliverable message;*' "rmq-delay.queue.$q"
}

@test "a pattern's refusal gives a pipeline that works as printed, or only the cause" {
	use_api
	queue declare "$q.1"
	run -67 queue delete -u "$AMQP_URL" "$q.*"
	[ "$output" = "queue delete: cannot delete queue '$q.*': there is none, and delete takes no pattern" ]
	send -q "$q.2" x
	run -67 queue delete --force "$q.*"
	sh -c "${output##*, run: }"
	[ -z "$(queue list "$q.*")" ]
}
