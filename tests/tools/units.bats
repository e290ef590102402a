#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The installed systemd units: their own command lines, restarted by their own rules.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	export prefix=$BATS_FILE_TMPDIR/prefix
	cmake --install "$(dirname "$(command -v send)")/.." --component Unspecified --prefix "$prefix" >/dev/null
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=units_$BATS_TEST_NUMBER units=$prefix/lib/systemd/system
	[ -d "$units" ] || skip 'no units are installed here'
}

teardown() {
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$queue"
}

# Prints a shell script for the instance $queue, with ./lib and ./log in place of systemd's directories.
command_line() { # UNIT
	sed -e :a -e '/\\$/{N; s/\\\n//; ba}' "$units/rmq-$1@.service" |
		sed -n "s|%S|$PWD/lib|; s|%L|$PWD/log|; s|%i|$queue|g; s|[$][$]|$|g; s|^Environment=||p; s|^ExecStart=|set -f; exec |p"
}

is_final() { grep '^RestartPreventExitStatus=' "$units/rmq-$1@.service" | grep -qw "$2"; } # UNIT STATUS

# Starts the worker up to six times, as a read-only user, on five jobs with an unstated delivery limit of 3.
loses_nothing() { # OPTIONS COMMAND
	need_control ctl
	fill "$queue" 5 --queue-type quorum --delivery-limit 3
	add_guest "rmq-test-$queue" denied '' "^$queue\$" # it can find a denied queue, so only the subscription is refused
	for _ in {1..6}; do
		status=0
		output=$(AMQP_URL=$guest_url WORKER_OPTIONS="-q $queue -P 5 $1" WORKER_COMMAND=$2 \
			timeout 60 sh -c "$(command_line worker)" 2>&1) || status=$?
		! is_final worker "$status" || break
	done
	await_depth 10 5 "$queue"
}

@test "a batch with a dead letter is not restarted" {
	put bad
	WORKER_OPTIONS="-q $queue --attempts 1 --until-done" WORKER_COMMAND=false run -1 sh -c "$(command_line worker)"
	is_final worker 1
}

@test "restarts lose no job to a missing command" {
	loses_nothing '--wait=0.1' ./missing
	[ "$status" = 127 ]
	run ! is_final worker 127
}

@test "restarts lose no job to a resident handler that dies at once" {
	loses_nothing --resident false
	[ "$status" = 126 ]
	run ! is_final worker 126
}

# bats test_tags=oldbroker
@test "restarts lose no job to a resident handler that dies later, whose status is final where requeues count" {
	printf '#!/bin/sh\nsleep 1.5\nexit 1\n' | install /dev/stdin handler
	loses_nothing --resident ./handler
	can_delay || [[ $status = 78 &&
		$output == *"each restart would count against the queue's delivery limit; exiting with 78 to prevent restarts" ]]
}

@test "restarts lose no job to a command that is still being written, also with --order-by" {
	printf '#!/bin/sh\nexit 1\n' | install /dev/stdin job
	exec 7>>job
	./job 2>&1 | grep -q busy || skip 'this kernel runs a file that is open for writing'
	loses_nothing '--order-by routing-key' ./job
	[ "$status" = 78 ]
}

@test "restarts lose no job to a denied second queue, whose status is final" {
	queue declare "$queue.denied"
	loses_nothing "-q $queue.denied" 'sleep 1'
	[ "$status" = 77 ]
	is_final worker 77
}

# bats test_tags=oldbroker
@test "a collector's restarts lose no message while its file cannot grow" {
	fill "$queue" 5 --queue-type quorum --delivery-limit 3
	mkdir -p "log/rmq-collect/$queue"
	for _ in {1..6}; do
		run timeout 60 sh -c "ulimit -f 0; $(command_line collect)"
		! is_final collect "$status" || break
	done
	[ "$status" = "$(can_delay && echo 74 || echo 78)" ]
	await_depth 10 5 "$queue"
}

@test "systemd allows a collector more than the two minutes that its stop can take" {
	[ "$(sed -n 's/^TimeoutStopSec=//p' "$units/rmq-collect@.service")" -gt 120 ]
}

@test "the follower is restarted after a refusal and after SIGHUP" {
	for code in 67 76 77 78; do run ! is_final follow $code; done
	grep -x RestartForceExitStatus=SIGHUP "$units/rmq-follow@.service"
}

@test "a followed log reaches a collector's rotated files" {
	local file=log/rmq-collect/$queue/messages.log
	mkdir -p "lib/rmq-follow/$queue" "${file%/*}"
	chmod 750 "${file%/*}"
	sed "s|^/var|$PWD|" "$prefix/etc/logrotate.d/rmq-collect" | install -m 644 /dev/stdin rules
	touch app.log
	COLLECT_OPTIONS='--durable -e app_logs' spawn collect sh -c "$(command_line collect)"
	queue wait --consumers 1 "$queue"
	FOLLOW_FILE=app.log FOLLOW_OPTIONS='--durable -e app_logs' spawn follow sh -c "$(command_line follow)"
	for round in 0 1 2 3; do
		seq $((100 * round + 1)) $((100 * round + 100)) >>app.log
		[ $round = 0 ] || PATH=$PATH:/usr/sbin logrotate -f -s state rules
		echo "end $round" >>app.log
		await_log "end $round" "$file"
	done
	diff <(zcat -f "$file".{3.gz,2.gz,1} "$file") <(sed "s/^/$queue.info:/" app.log)
	kill -HUP "$follow_pid"
	expect_status 129 follow
}
