# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call -l --checkpoint after a run that has left requests and a reply queue behind.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=resume_$BATS_TEST_NUMBER
	options=(-q "$q" -l -f in --checkpoint state --reject-file failed)
	declare_queue "$q"
}

teardown() { end_spawned; }

batch() { rpc-call "${options[@]}" "$@" >>results; }
spawn_batch() { spawn caller sh -c 'exec rpc-call "$@" >>results' sh "${options[@]}" "$@"; }
reply_queue() { echo "rmq-reply-$(jq -r .reply_queue state)"; }

serve() { # ARG...
	spawn server rpc-server -q "$q" "$@"
	await_consumers 10 1 "$q"
}

# A server acknowledges a request after its reply, so killing it could leave the last one in the queue.
stop_server() {
	kill -TERM "$server_pid"
	expect_status 0 server
}

# Sets $first to the name of the killed run's reply queue.
kill_caller() {
	kill -KILL "$caller_pid"
	await_end "$caller_pid"
	first=$(reply_queue)
}

# Leaves a request for each line in the queue.
kill_first_run() { # LINES [OPTION...]
	seq "$1" >in
	spawn_batch "${@:2}"
	await_depth 10 "$1" "$q"
	kill_caller
}

use_bounded_queue() {
	q=$q.bounded
	options[1]=$q
	declare_queue "$q" '{"x-queue-type": "quorum", "x-max-length": 1, "x-overflow": "reject-publish"}'
}

is_exact() { cmp in results && [ ! -s failed ]; }

# bats test_tags=core
@test "the checkpoint names the reply queue before any reply, and the next run uses it with new correlation-ids" {
	kill_first_run 3
	[ "$(receive -q "$q" --peek -c 1 -F %R)" = "$first" ]
	await_consumers 10 0 "$first"
	serve -- sh -c 'echo "$AMQP_REPLY_TO ${AMQP_CORRELATION_ID%.*}" >>seen; cat'
	run -0 batch -W 60
	[ -z "$output" ]
	is_exact
	[ "$(cut -d ' ' -f 1 seen | uniq)" = "$first" ]
	[ "$(uniq seen | wc -l)" -eq 2 ]
}

# bats test_tags=slow,timing
@test "--idle-timeout waits while a server works off the killed run's requests, also if it has prefetched them" {
	for prefetch in 1 100; do
		rm -f state results
		kill_first_run 16
		await_consumers 10 0 "$first"
		serve --prefetch $prefetch -- sh -c 'echo >>runs; [ "$(wc -l <runs)" -gt 16 ] || sleep 0.25; cat'
		batch --idle-timeout 2 -W 60
		is_exact
		stop_server
		rm runs
	done
}

# bats test_tags=slow,timing
@test "replies to the killed run also keep a full queue's retries going" {
	use_bounded_queue
	echo a >in
	spawn_batch
	await_depth 10 1 "$q"
	kill_caller
	await_consumers 10 0 "$first"
	id=$(receive -q "$q" --peek -c 1 -F '%{correlation-id}')
	while send -q "$q" --retry-time 0 filler 2>/dev/null; do :; done
	spawn_batch --retry-time 2 -W 60
	await_log retrying caller.err
	seq 16 | send -q "$first" --declare=passive -l --rate 4 --correlation-id "$id"
	serve --declare=passive -- cat
	expect_status 0 caller
	is_exact
}

# bats test_tags=slow,timing
@test "a server that hangs still times out, and the error counts the requests that the queue held" {
	kill_first_run 4
	await_consumers 10 0 "$first"
	serve --prefetch 1 -- sh -c 'read -r n; [ "$n" = 1 ] || exec tail --pid=$PPID -f /dev/null; echo "$n"'
	await_depth 10 1 "$first"
	await_depth 10 2 "$q"
	run -75 batch --idle-timeout 1 -W 60
	[[ $output == *"for 1 s; the oldest unanswered request is line 1 ('1'); the queue already held 2 requests at the start"$'\n'* ]]
	[[ ! -s results && ! -s failed ]]
}

@test "while the broker still holds the killed run's connection, the next run takes a new reply queue" {
	spawn_proxy
	seq 8 >in
	AMQP_URL=$through$vhost spawn_batch
	await_depth 10 8 "$q"
	pause_proxy
	kill_caller
	serve -- cat
	run -0 batch --idle-timeout 20
	[ -z "$output" ]
	is_exact
	[ "$(reply_queue)" != "$first" ]
	await_consumers 10 1 "$first"
}

@test "after a change of the reply queue's type, the next run takes a new reply queue" {
	for types in classic:quorum quorum:classic; do
		rm -f state results
		kill_first_run 4 --reply-queue-type "${types%:*}"
		await_consumers 10 0 "$first"
		serve -- cat
		run -0 batch --idle-timeout 20 --reply-queue-type "${types#*:}"
		[ -z "$output" ]
		is_exact
		[ "$(reply_queue)" != "$first" ]
		stop_server
		await_consumers 10 0 "$q"
	done
}

@test "a run that cannot connect keeps the name of the reply queue" {
	kill_first_run 1
	run -69 batch --port 1 --connect-timeout 100ms
	[ "$(reply_queue)" = "$first" ]
}
