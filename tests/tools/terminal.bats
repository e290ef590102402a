#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What long work shows on the terminal of standard error, beside what it writes elsewhere.
# shellcheck disable=SC2016 # code for other shells
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=terminal_$BATS_TEST_NUMBER
	drop "$queue" "$queue.to" "$queue.b"
}

teardown() { end_spawned; }

# Each line that was on the terminal, also those that were written over.
shown() { tr '\r' '\n' <watched.out; }

@test "progress is as wide as the terminal, and leaves out what has no room" {
	for columns in 40 30; do
		spawn_terminal watched "stty cols $columns; (seq 10; cat) | send -q $queue -l"
		await_log '10 confirmed, [0-9.]*/s' watched.out
		shown | awk -v most=$((columns - 1)) 'length > most { exit 1 }'
		[ "$(shown | grep -c -m 1 'in flight')" -eq $((columns / 40)) ]
		end_spawned
	done
}

@test "a long time is told in days and hours, or hours and minutes" {
	seq 10 | send -q "$queue" -l
	spawn_terminal watched "receive -q $queue -c 1000000 >out"
	await_log '10 received, 0 %, [1-9][0-9]* d [0-2][0-9] h left, ' watched.out
	end_spawned
	seq 1000 | send -q "$queue" -l
	spawn_terminal watched "receive -q $queue -c 5000000 >out"
	await_log ' received, 0 %, [1-9][0-9]* h [0-5][0-9] min left, ' watched.out
}

# bats test_tags=timing
@test "no progress where data may come out on the same terminal, and none of a job in the background" {
	seq 3 | send -q "$queue" -l
	run -0 on_terminal "receive -q $queue --timeout 2 | cat"
	[ "$output" = $'1\n2\n3' ]
	run -0 on_terminal "set -m; (seq 10; sleep 1.5) | send -q $queue -l & wait"
	[[ $output != *confirmed* ]]
}

@test "move" {
	seq 3000 | send -q "$queue" -l
	declare_queue "$queue.to"
	spawn_terminal watched "move --prefetch 1 $queue $queue.to"
	await_log ' moved, [0-9]* %, .* left, .*/s, [01] in flight' watched.out
}

@test "move shows no time left if that depends on how many more messages its filter selects" {
	seq -f '{"n": %g}' 1000 | send -q "$queue" -l
	declare_queue "$queue.to"
	spawn_terminal watched "move --rate 2 --filter '.n>100' $queue $queue.to"
	await_log ' moved, [0-9]* %, [0-9.]*/s, ' watched.out
	run ! grep left watched.out
}

@test "without a filter, move shows the time left until its --count" {
	seq 1000 | send -q "$queue" -l
	declare_queue "$queue.to"
	spawn_terminal watched "move --rate 2 -c 100 $queue $queue.to"
	await_log ' moved, [0-9]* %, .* left, .* in flight' watched.out
	IFS=' ,' read -r moved _ percent _ < <(shown | grep -m 1 ' left, ')
	in_flight=$(shown | grep -m 1 ' left, ' | sed 's/.* \([0-9]*\) in flight.*/\1/')
	[ "$percent" -eq $((moved + in_flight)) ]
}

@test "worker: what ended and what runs, and lines of commands stay whole" {
	seq 4 | work-publish -q "$queue" -l
	spawn_terminal watched "worker -q $queue -P 2 -- sh -c 'read n; printf \"no \$n\" >&2; [ \$n != 3 ] || exit 65' >out"
	await_log '3 done, .*/s, [1-9][0-9]* failed, 0 running' watched.out
	for n in 1 2 3 4; do
		shown | grep -qx "no $n"
	done
}

@test "a worker without an end says what it runs" {
	install /dev/stdin resize <<<'#!/bin/sh'
	spawn_terminal watched "worker -q $queue -P 2 -- ./resize -w 100"
	await_log "^worker: serving queue '$queue', 2 jobs at once: ./resize -w 100\$" watched.out
	end_spawned
	spawn_terminal watched "worker -q $queue -q $queue.b -- ./resize"
	await_log "^worker: serving queues '$queue', '$queue.b', 1 job at once: ./resize\$" watched.out
	end_spawned
	run -0 on_terminal "worker -q $queue --until-empty -- ./resize"
	[ "$output" = "" ]
}
