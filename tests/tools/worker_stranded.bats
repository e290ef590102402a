#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --until-done, and retries that are due but still inside their quorum retry queue.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	setup_case
	options=(-q "$queue" --attempts 2 --delays 1s --hold 0)
	waiting="waiting for 1 retried job that the broker could not return to queue '$queue'; it tries again every three minutes"
}

# Serves the folder ./site as a management API, which logs its requests in api.err.
spawn_api() {
	mkdir -p "site/api/queues/$VHOST"
	spawn api /usr/bin/python3 -u -m http.server -b 127.0.0.1 -d site 0
	await_log 'port [0-9]' api.out
	api=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\).*/\1/p' api.out)
}

show_stranded() { # COUNT
	printf '{"vhost": "%s", "name": "%s", "messages_dlx": %d}' "$VHOST" "$queue.retry.1s" "$1" >sample
	mv sample "site/api/queues/$VHOST/$queue.retry.1s"
}

@test "--until-done waits while the management API shows a stranded retry, and its jobs inherit no connection" {
	worker --setup "${options[@]}"
	spawn_api
	show_stranded 1
	spawn_terminal w "worker ${options[*]} --management-url $api --until-done -- sh -c 'ls -l /dev/fd/ </dev/null >>log'"
	await_log "$waiting" w.out
	put returned
	await 10 test -s log
	show_stranded 0
	expect_status 0 w
	run ! grep socket log
}

@test "one sample without a stranded retry is enough, and an absent API gets no word" {
	worker --setup "${options[@]}"
	spawn_api
	show_stranded 0
	run -0 worker "${options[@]}" --management-url "$api" --until-done true
	[ "$output" = '' ]
	show_stranded 1
	run -0 worker "${options[@]}" --management-url "$api" --until-empty true
	run -0 worker -q "$queue" --attempts 1 --management-url "$api" --until-done true
	[ "$(grep -c GET api.err)" = 1 ]
	end_spawned
	run -0 worker "${options[@]}" --management-url "$api" --until-done true
	[ "$output" = '' ]
}

# The broker would try again only after three minutes, so the case deletes the retry queue instead.
# bats test_tags=slow,oldbroker
@test "a new worker waits for a retry that fell due while the work queue was full" {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
	worker --setup "${options[@]}" --queue-type classic --arg x-max-length=1 --arg x-overflow=reject-publish
	put filler
	send -q "$queue.retry.1s" stranded
	await 60 eval 'queue list -J "$queue.retry.1s" | grep -q "\"messages_dlx\":1"'
	spawn_terminal w "worker ${options[*]} --until-done true"
	await_log "$waiting" w.out
	drop "$queue.retry.1s"
	expect_status 0 w
}
