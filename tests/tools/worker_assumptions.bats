#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A worker on queues that are not what it assumes: auto-delete, streams, policies, narrow permissions.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; variables of each test, of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=odd_$BATS_TEST_NUMBER
}

stop_worker() {
	kill -TERM "$w_pid"
	expect_status 0 w
}

# Sets $url for a user with these permissions.
restrict() { # CONFIGURE WRITE READ
	need_control ctl
	manage_user add_user "$q" secret || true
	permit "$q" "$@"
	url=amqp://$q:secret@${AMQP_URL##*@}
}

# The paused worker w keeps the queue alive, lets others have its messages, and works again afterwards.
check_paused() {
	await_log paused w.err
	seq 5 | send -l -q "$q" --declare=passive
	receive -q "$q" --declare=passive -c 5 -W 60 | sort | diff - <(seq 5)
	seq 5 | send -l -q "$q" --declare=passive
	[ ! -s w.out ]
	kill -USR1 "$w_pid"
	expect_status 0 w
	sort w.out | diff - <(seq 5)
}

@test "SIGUSR1 does not delete an auto-delete queue" {
	queue declare --auto-delete "$q"
	spawn w worker -q "$q" -c 5 awk 1
	await_consumers 30 1 "$q"
	kill -USR1 "$w_pid"
	check_paused
}

@test "fleet pause does not delete an auto-delete queue" {
	queue declare --auto-delete "$q"
	spawn w worker -q "$q" --fleet "$q" -c 5 awk 1
	await_consumers 30 1 "$q"
	await 30 fleet "$q" pause
	check_paused
}

@test "a pause does not delete an auto-delete queue that the user may not declare" {
	restrict '' '' '.*'
	queue declare --auto-delete "$q"
	AMQP_URL=$url spawn w worker -q "$q" -c 5 awk 1
	await_consumers 30 1 "$q"
	kill -USR1 "$w_pid"
	check_paused
	delete_guest "$q"
}

@test "--until-empty creates the queue only if --declare=auto is given" {
	run -67 worker -q "$q" --until-empty true
	worker -q "$q" --until-empty --declare=auto true
	worker -q "$q.d" --until-empty -d true
	[ "$(depth "$q") $(depth "$q.d")" = "0 0" ]
}

@test "where the default queue type is stream, the worker exits with 78 and names the remedy" {
	need_control ctl
	[[ $(peer version) != 3.10.* ]] || skip "this broker has no default queue type"
	"$broker" ctl add_vhost "$q" --default-queue-type stream
	"$broker" ctl set_permissions -p "$q" guest '.*' '.*' '.*'
	url=${AMQP_URL%/*}/$q
	work-publish --url "$url" job
	for limit in --until-empty --idle-timeout=5; do
		run -78 worker --url "$url" $limit cat
		[[ $output == *" (it is a stream, which receive --offset=first reads; create work queues with --queue-type=quorum)" ]]
	done
	work-publish --url "$url" -q jobs --queue-type=quorum job
	[ "$(worker --url "$url" -q jobs -c 1 cat)" = job ]
	"$broker" ctl delete_vhost "$q"
}

@test "--retry-type=native on a queue that does not delay: the worker delays and counts" {
	can_delay || skip "this broker has no delayed retry"
	queue declare "$q.classic"
	queue declare --queue-type quorum --delivery-limit 2 "$q.quorum"
	for name in "$q.classic" "$q.quorum"; do
		queue declare "$name.dead"
		send -q "$name" job
		run -1 --separate-stderr worker -q "$name" --retry-type=native --attempts 4 --delays 1s,10ms,10ms,1s \
			--until-empty -W 30 sh -c 'printf %s "$AMQP_ATTEMPT"; false'
		[ "$output" = 1234 ]
		[[ $stderr == *"queue '$name' does not delay failed messages, so they wait in the worker (--retry-type=native needs a quorum queue with delayed retry)"* ]]
		[ "$(get_pika "$name.dead")" = job ]
	done
}

@test "a max-length policy drops no dead letter" {
	need_control ctl
	"$broker" ctl set_policy -p "${VHOST:-/}" "$q" "^$q.dead" '{"max-length": 2}'
	worker --setup -q "$q" --attempts 1
	seq 8 | send -l -q "$q"
	spawn w worker -q "$q" --attempts 1 sh -c 'awk 1; exit 65'
	await_log 4 w.out
	receive -q "$q.dead" -c 8 -W 60 | sort | diff - <(seq 8)
	stop_worker
}

@test "a policy of higher priority shields the retry queues from expires" {
	need_control ctl
	"$broker" ctl set_policy -p "${VHOST:-/}" "$q" "^$q\\." '{"expires": 100}'
	"$broker" ctl set_policy -p "${VHOST:-/}" --priority 10 --apply-to queues "$q-failed" \
		"^$q\\.(dead|retry\\.|delay\\.)" '{"overflow": "reject-publish"}'
	worker --setup -q "$q" --attempts 2 --delays 1h
	queue declare --queue-type quorum "$q.other"
	await 30 eval '! depth "$q.other"' # unlike queue stat, this does not renew the lease
	[ "$(depth "$q.dead") $(depth "$q.retry.1h")" = "0 0" ]
}

@test "--setup accepts the dead-letter queue of earlier releases" {
	declare_queue "$q.dead" '{"x-queue-type": "quorum", "x-delivery-limit": 1000000}'
	run -0 worker --setup -q "$q" --attempts 1
	[ "$output" = "" ]
}

@test "jobs that exit with 75 do not pause the worker, with or without retry queues" {
	worker --setup -q "$q" --attempts 2
	for name in "$q" "$q.plain"; do
		seq 21 | send -l -q "$name"
		spawn w worker -q "$name" --attempts 2 awk '$1 < 21 { exit 75 } 1'
		await_log 21 w.out
		stop_worker
		run ! grep 'in a row' w.err
	done
}

@test "retries need only read on the queue and write on amq.default" {
	restrict '' '^amq\.default$' "^$q(-plain)?\$"
	worker --setup -q "$q" --attempts 1
	send -q "$q" job
	AMQP_URL=$url run -1 worker -q "$q" --attempts 1 -c 1 false
	[ "$(depth "$q.dead")" = 1 ]

	send -q "$q-plain" job
	AMQP_URL=$url run -0 worker -q "$q-plain" --attempts 1 --until-empty sh -c '! mkdir once'
	[[ $output == *"failed messages return to their queue without limit"* ]]
	[[ $output == *"there is no queue '$q-plain.dead'"* || $output == *"cannot declare queue '$q-plain.dead'"* ]]
	delete_guest "$q"
}
