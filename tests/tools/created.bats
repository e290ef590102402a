# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# On a terminal, programs report a queue or exchange that they create under a name which the user gave.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	name=created_$BATS_TEST_NUMBER
}

# The first run reports it, and the second one finds it.
reports_once() { # LINES WORDS
	run -0 on_terminal "$2"
	[ "$output" = "$1" ]
	run -0 on_terminal "$2"
	[ -z "$output" ]
}

@test "senders report a new queue, and send each message once" {
	reports_once "send: created queue '$name'" "send -q $name x >/dev/null"
	reports_once "send: created queue '$name.arg'" "send -q $name.arg --arg x-max-length=9 x >/dev/null"
	reports_once "work-publish: created queue '$name.work'" "work-publish -q $name.work x >/dev/null"
	for queue in "$name"{,.arg,.work}; do
		[ "$(receive -q "$queue" --until-empty)" = $'x\nx' ]
	done
}

@test "a worker reports each new queue" {
	queue declare "$name.old"
	line="worker -q $name.a -q $name.old -q $name.b --idle-timeout 100ms true"
	run -0 on_terminal "$line"
	[ "$(grep 'created queue' <<<"$output")" = "worker: created queue '$name.a'
worker: created queue '$name.b'" ]
	run -0 on_terminal "$line"
	[[ $output != *'created queue'* ]]
}

@test "a worker reports a new queue without a terminal, unless it is the default queue" {
	run -0 worker -q "$name" --idle-timeout 100ms cat
	[ "$output" = "worker: created queue '$name'" ]
	run -0 worker -q "$name" --idle-timeout 100ms cat
	[ -z "$output" ]
	run -0 worker --idle-timeout 100ms cat
	[ -z "$output" ]
	queue delete --force task_queue
}

@test "emit-log and receive-logs report a new exchange, and still check its type" {
	reports_once "emit-log: created exchange '$name'" "emit-log -e $name --require-route=no x >/dev/null"
	run -78 on_terminal "emit-log-topic -e $name key x"
	[ "$output" = "emit-log-topic: '$name' is a fanout exchange; add --type=fanout, and omit any key" ]
	reports_once "receive-logs: created exchange '$name.tap'" "receive-logs -e $name.tap --until-empty"
	reports_once "receive-logs: created exchange '$name.both'
receive-logs: created queue '$name'" "receive-logs -e $name.both --durable -q $name --until-empty"
}

@test "nothing is reported for default names, exclusive queues, or without a terminal" {
	run -0 on_terminal "{ send x && work-publish x && emit-log --require-route=no x && send -x -q $name x; } >/dev/null"
	[ -z "$output" ]
	run -0 send -q "$name.quiet" x
	[ -z "$output" ]
	run -0 receive-logs -e "$name.quiet" --until-empty
	[ -z "$output" ]
}
