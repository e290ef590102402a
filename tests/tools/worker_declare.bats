#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The queues that a worker declares: under the broker's defaults, policies and limits, and after they vanish.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }

teardown() {
	teardown_case
	[ -z "${limited:-}" ] || "$broker" ctl clear_vhost_limits -p "$VHOST"
}

@test "--until-empty creates the queue only if --declare=auto is given" {
	run -67 worker -q "$queue" --until-empty true
	worker -q "$queue" --until-empty --declare=auto true
	worker -q "$queue.d" --until-empty -d true
	[ "$(depth "$queue") $(depth "$queue.d")" = "0 0" ]
}

# bats test_tags=oldbroker
@test "where the default queue type is stream, the worker exits with 78 and names the remedy" {
	need_control ctl
	[[ $(peer version) != 3.10.* ]] || skip "this broker has no default queue type"
	"$broker" ctl add_vhost "$queue" --default-queue-type stream
	"$broker" ctl set_permissions -p "$queue" guest '.*' '.*' '.*'
	url=${AMQP_URL%/*}/$queue
	work-publish --url "$url" job
	for limit in --until-empty --idle-timeout=5; do
		run -78 worker --url "$url" $limit cat
		[[ $output == *" (it is a stream, which receive --offset=first reads; create work queues with --queue-type=quorum)" ]]
	done
	work-publish --url "$url" -q jobs --queue-type=quorum job
	[ "$(worker --url "$url" -q jobs -c 1 cat)" = job ]
	"$broker" ctl delete_vhost "$queue"
}

@test "a max-length policy drops no dead letter" {
	need_control ctl
	"$broker" ctl set_policy -p "${VHOST:-/}" "$queue" "^$queue.dead" '{"max-length": 2}'
	worker --setup -q "$queue" --attempts 1
	seq 8 | send -l -q "$queue"
	spawn w worker -q "$queue" --attempts 1 sh -c 'awk 1; exit 65'
	await_log 4 w.out
	receive -q "$queue.dead" -c 8 -W 60 | sort | diff - <(seq 8)
	stop_worker
}

@test "a policy of higher priority shields the retry queues from expires" {
	need_control ctl
	"$broker" ctl set_policy -p "${VHOST:-/}" "$queue" "^$queue\\." '{"expires": 100}'
	"$broker" ctl set_policy -p "${VHOST:-/}" --priority 10 --apply-to queues "$queue-failed" \
		"^$queue\\.(dead|retry\\.|delay\\.)" '{"overflow": "reject-publish"}'
	worker --setup -q "$queue" --attempts 2 --delays 1h
	queue declare --queue-type quorum "$queue.other"
	await 30 eval '! depth "$queue.other"' # unlike queue stat, this does not renew the lease
	[ "$(depth "$queue.dead") $(depth "$queue.retry.1h")" = "0 0" ]
}

@test "--setup accepts the dead-letter queue of earlier releases" {
	declare_queue "$queue.dead" '{"x-queue-type": "quorum", "x-delivery-limit": 1000000}'
	run -0 worker --setup -q "$queue" --attempts 1
	[ "$output" = "" ]
}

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

@test "at the limit on connections, the worker warns, works at once, and declares its queues later" {
	works_at_limit '{"max-connections": 1}'
}
