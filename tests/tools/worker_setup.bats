#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What a worker says at its start of retry queues that cannot work.
# shellcheck disable=SC2154 # variables of run and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=setup_$BATS_TEST_NUMBER
	options=(-q "$queue" --delays 100ms --hold 0)
}

teardown() { end_spawned; }

report_version() { # VERSION
	spawn_proxy --product "RabbitMQ/$1"
	export AMQP_URL=$through$vhost
}

retry_returns() {
	put job
	run -0 worker "${options[@]}" --until-done sh -c '! mkdir once 2>/dev/null'
	[ "${#lines[@]}" -eq 1 ]
	[[ $output == *"it goes to '$queue.delay.100ms'" ]]
}

@test "a worker whose delays differ from those of the setup says so at once, and only once" {
	worker --setup -q "$queue" --delays 2s
	run -0 worker -q "$queue" --until-empty cat
	[[ $output == "worker: warning: failed messages return to their queue without limit: cannot find queue '$queue.retry.5s': "*" (give --attempts, and the --delays and --hold of the queue's other workers)" ]]
	put job
	run -0 worker -q "$queue" --until-empty sh -c '! mkdir once 2>/dev/null'
	[ "$(grep -c 'without limit' <<<"$output")" -eq 1 ]
	run -0 worker -q "$queue" --delays 2s --until-empty cat
	[ -z "$output" ]
	worker -q "$queue" --until-empty --setup
	run -0 worker -q "$queue" --until-empty cat
	[ -z "$output" ]
}

@test "before RabbitMQ 3.10, the retry queues are classic by default" {
	report_version 3.9.13
	run -0 worker --setup "${options[@]}"
	[ -z "$output" ]
	run ! depth "$queue.retry.100ms"
	retry_returns
}

@test "before RabbitMQ 3.10, quorum retry queues get a warning whose advice works" {
	report_version 3.9.13
	worker --setup "${options[@]}" --retry-type quorum
	run -0 worker "${options[@]}" --until-empty cat
	[ "$output" = "worker: warning: failed jobs never return from the quorum queues '$queue.retry.*' before RabbitMQ 3.10, and this broker is 3.9.13; move their messages back, delete them, and run worker --setup --retry-type=classic" ]
	run -0 worker -q "$queue" --delays 100ms --until-empty cat
	[ -z "$output" ]
	worker --setup "${options[@]}"
	drop "$queue.retry.100ms"
	worker --setup "${options[@]}" --retry-type classic
	retry_returns
}

@test "--setup warns that a delivery limit does not apply to a classic queue" {
	unused="warning: --delivery-limit does not apply to the classic queue '$queue"
	unchanged="--delivery-limit does not change the existing queue '$queue.new'; check its type and limit with 'rmq queue info'"
	queue declare --queue-type classic "$queue"
	run -0 worker --setup -q "$queue" --delivery-limit 3
	[[ $output == *"$unused', so a message that kills its worker comes back for ever; replace it with a quorum queue"* ]]
	run -0 worker --setup -q "$queue" --delivery-limit=-1
	[[ $output != *"$unused"* ]]
	run -0 worker --setup -q "$queue.new" --queue-type classic --delivery-limit 3
	[[ $output == *"$unused.new'"* ]]
	run -0 worker --setup -q "$queue.new" --delivery-limit 3
	[[ $output == *"$unused.new'"* || $output == *"$unchanged"* ]]
	run -0 worker --setup -q "$queue.quorum" --delivery-limit 3
	[ -z "$output" ]
}

@test "a name with a CR or LF gets no retry or dead-letter queue, which would strand a correct worker's retries" {
	for name in "$queue"$'\r' "${queue/_/_$'\n'}"; do
		run -64 worker --setup "${options[@]:2}" -q "$name"
		[[ $output == *'--queue: the name has a carriage return or newline, so retries could not return to it'* ]]
		run -64 worker "${options[@]:2}" -q "$name" true
		[[ $output == *"(remove the carriage return or newline from the queue's name; "* ]]
	done
	for suffix in dead retry.100ms delay.100ms; do
		run ! depth "$queue.$suffix"
	done
}

@test "a name with a blank or a tab gets its retry queues" {
	queue+=$' \t'
	run -0 worker --setup "${options[@]:2}" -q "$queue"
	[ -z "$output" ]
	send -q "$queue" job
	run -0 worker "${options[@]:2}" -q "$queue" --until-done sh -c '! mkdir once 2>/dev/null'
	[[ $output == *'.100ms'* ]]
}
