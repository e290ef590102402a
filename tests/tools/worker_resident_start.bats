#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Resident handlers that have never answered, because of a wrapper or a poison message.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

write_handler() {
	cat >handler <<-'END'
		#!/bin/bash -e
		while read -r id envelope; do
			echo "$envelope" >>seen
			[[ $envelope != *poison* ]]
			echo "$id 0" >&3
		done
	END
	chmod +x handler
}

stops_behind() { # WRAPPER...
	write_handler
	worker --setup -q "$queue" --attempts 1
	put 1 2 3
	run -126 worker -q "$queue" --attempts 1 --until-empty --resident "$@"
	[[ $output == *"stopping: the handler has never answered, on "[23]" different messages, which are requeued; \
it must answer on descriptor 3, so start it without a wrapper that closes that, such as npm or sudo"* ]]
	await_depth 10 3 "$queue"
	[ "$(depth "$queue.dead")" -eq 0 ]
}

@test "behind npm start the worker stops, and dead-letters nothing" {
	command -v npm || skip "no npm"
	echo '{"scripts": {"start": "./handler"}}' >package.json
	HOME=$PWD npm_config_update_notifier=false npm_config_offline=true stops_behind -- npm start
	[ "$(wc -l <seen)" -eq 2 ]
}

@test "a worker with several handlers stops behind any wrapper that passes only descriptors 0 to 2" {
	stops_behind -P 2 -- /usr/bin/python3 -c 'import subprocess; subprocess.run("./handler")'
}

@test "two messages that crash the handler at every start are set aside by the options that the error gives" {
	write_handler
	put poison poison2 1 2
	run -126 worker -q "$queue" --until-empty --resident -- bash -c 'exec ./handler'
	[[ $output == *'if these messages crash the handler instead, dead-letter them by running the worker once for each, with --attempts 1 --max-jobs 1 as its last options'* ]]
	for _ in 1 2 too-many; do
		worker -q "$queue" --until-empty --resident --attempts 1 --max-jobs 1 -- bash -c 'exec ./handler' || true
	done
	run -0 worker -q "$queue" --until-empty --resident ./handler
	[ "$(receive -q "$queue.dead" --until-empty | sort | xargs)" = 'poison poison2' ]
	[ "$(grep -vc poison seen)" -eq 2 ]
}

@test "a poison message that comes first is dead-lettered, alone or before others" {
	write_handler
	options=(-q "$queue" --attempts 2 --delays 10ms)
	worker --setup "${options[@]}"
	put poison
	run -1 worker "${options[@]}" --until-empty --resident ./handler
	put poison 1 poison2 2
	run -0 worker "${options[@]}" --until-empty --resident ./handler
	[ "$(receive -q "$queue.dead" -c 3 -W 60 | sort | xargs)" = "poison poison poison2" ]
	[ "$(wc -l <seen)" -eq 8 ]
}

@test "a poison message without an id is still one message after a retry queue gave it one" {
	write_handler
	options=(-q "$queue" --attempts 2 --delays 10ms --hold 0)
	worker --setup "${options[@]}"
	work-publish -q "$queue" --message-id none poison
	spawn w worker "${options[@]}" --resident ./handler
	await_depth 10 1 "$queue.dead"
	kill -TERM "$w_pid"
	expect_status 0 w
}
