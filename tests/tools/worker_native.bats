# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --retry-type=native: what failed waits in its own queue, which RabbitMQ can do since 4.3.
# Assigned by run and spawn, and code for other shells:
# shellcheck disable=SC2154,SC2016
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=native_$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

native=(--retry-type=native --delays "200ms,400ms" --attempts 3)

set_up() {
	can_delay || skip "this broker does not delay what is rejected"
	worker --setup -q "$queue" "${native[@]}"
}

# What is in the dead queue, as an object a line.
dead() { peer get-json "$queue.dead" 1; }

# bats test_tags=oldbroker
@test "a broker that cannot do it: 78, and nothing is declared or taken" {
	need_control ctl
	can_delay && skip "this broker can"
	version=$("$broker" ctl version)
	run -78 worker --setup -q "$queue" "${native[@]}"
	[ "$output" = "worker: --retry-type=native needs RabbitMQ 4.3 or later, this broker is ${version##*$'\n'}" ]
	run -1 peer depth "$queue.dead"
	send -q "$queue" task
	run -78 worker -q "$queue" "${native[@]}" true
	[ "$output" = "worker: --retry-type=native needs RabbitMQ 4.3 or later, this broker is ${version##*$'\n'}" ]
	[ "$(depth "$queue")" -eq 1 ]
}

@test "only a quorum queue delays, and the type is checked: 64" {
	run -64 worker --setup -q "$queue" --queue-type=classic "${native[@]}"
	[ "$output" = "worker: --retry-type=native is for quorum queues (see worker --help)" ]
	run -64 worker --retry-type=stream true
	[[ $output == "worker: --retry-type=stream: must be quorum, classic or native"* ]]
}

@test "attempts are counted by the queue, which keeps its only copy, and the last one goes to the dead" {
	set_up
	run -1 peer depth "$queue.retry.200ms"
	send -q "$queue" --message-id m1 bad
	spawn w worker -q "$queue" "${native[@]}" sh -c 'echo "$(cat) $AMQP_ATTEMPT" >>log; echo "no luck" >&2; exit 3'
	dead >got
	[ "$(cat log)" = "bad 1
bad 2
bad 3" ]
	[ "$(grep -cx "worker: message 'm1': command failed with exit status 3; the broker will redeliver it after a delay" w.err)" -eq 2 ]
	grep -qx "worker: message 'm1': command failed with exit status 3; it goes to '$queue.dead'" w.err
	[[ $(cat got) == *'"x-last-error": "no luck"'* && $(cat got) == *'"x-attempt": 3'* ]]
	kill -TERM "$w_pid"
	expect_status 0 w
	[ "$(depth "$queue")" -eq 0 ]
}

@test "a bad message does not stop the others, and is not lost when workers are killed over it" {
	set_up
	send -q "$queue" bad
	seq 50 | send -q "$queue" -l
	spawn w worker -q "$queue" "${native[@]}" sh -c 'read -r task; [ "$task" != bad ] && echo "$task" >>log'
	await 10 eval '[ "$(cat log | wc -l)" -eq 50 ]'
	kill -KILL "$w_pid"
	wait "$w_pid" || true
	spawn w worker -q "$queue" "${native[@]}" sh -c 'read -r task; [ "$task" != bad ] && echo "$task" >>log'
	[[ $(dead) == *'"body": "bad"'* ]]
	[ "$(sort -n log | uniq | wc -l)" -eq 50 ]
	kill -TERM "$w_pid"
	expect_status 0 w
}
