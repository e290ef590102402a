# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The line with which a worker ends on a terminal or with -v.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }

setup() {
	setup_case
	write_suffix_job
}

teardown() { teardown_case; }

publish() { printf '%s\n' "$@" | work-publish -q "$queue" -l; } # BODY...

@test "a worker ends with its totals only on a terminal or with -v" {
	publish a b c d
	run -0 on_terminal "worker -q $queue -c 1 ./job"
	[ "$output" = 'worker: 1 job succeeded, 0 given up' ]
	run -0 --separate-stderr worker -q "$queue" -v -c 2 ./job
	[ "${stderr_lines[-1]}" = 'worker: 2 jobs succeeded, 0 given up' ]
	[ -z "$output" ]
	run -0 worker -q "$queue" --until-done ./job
	[ -z "$output" ]
}

@test "on a terminal, the totals do not continue a job's unfinished line" {
	publish apple
	run -0 on_terminal "stty cols 8; worker -q $queue -c 1 cat"
	[ "$output" = $'apple        \rworker: 1 job succeeded, 0 given up' ]
}

@test "a worker that ran no job has no totals" {
	declare_queue "$queue"
	run -0 worker -q "$queue" -v --until-done ./job
	[[ $output != *succeeded* ]]
}

@test "the totals count the jobs of all queues, and add the failed attempts" {
	publish a b=1
	printf '%s\n' c d=65 | work-publish -q "$queue.b" -l
	run -1 worker -q "$queue" -q "$queue.b" -v --attempts 3 --delays 10ms --until-done ./job
	[ "${lines[-1]}" = 'worker: 2 jobs succeeded, 2 given up; 4 attempts failed' ]
}

@test "the totals count the messages of a batch, and requests that were answered with an error" {
	publish a b c
	run -0 worker -q "$queue" -v --batch 3,60 -c 3 true
	[ "${lines[-1]}" = 'worker: 3 jobs succeeded, 0 given up' ]
	declare_queue "$queue.replies"
	printf '%s\n' a b=1 | send -q "$queue" -l --reply-to "$queue.replies"
	run -1 rpc-server -q "$queue" -v -c 2 ./job
	[ "${lines[-1]}" = 'rpc-server: 1 job succeeded, 1 given up; 1 attempt failed' ]
}

@test "the totals name the jobs that are left only if the worker has counted its queue" {
	publish {1..20}
	run -0 worker -q "$queue" -v --max-jobs 2 ./job
	[ "${lines[-1]}" = 'worker: 2 jobs succeeded, 0 given up' ]
	await_depth 60 18 "$queue"
	run -1 worker -q "$queue" -v -p 1 --max-jobs 3 --until-done ./job
	[[ ${lines[-1]} == 'worker: 3 jobs succeeded, 0 given up, about 1'[45]' left' ]] # a count can miss a delivery
}

@test "an interrupted worker ends with its totals, and the jobs that it has requeued are left" {
	publish a long c d e
	spawn w worker -q "$queue" -v -p 3 --until-done ./job
	await 60 have_started 1 long
	kill -INT "$w_pid"
	await_log 'interrupt again' w.err
	rm gate
	expect_status 130 w
	[[ $(tail -n 1 w.err) == 'worker: 2 jobs succeeded, 0 given up, about '[23]' left' ]]
}
