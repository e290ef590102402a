#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What a worker says at its start of a command that is empty or cannot run.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

@test "an empty command takes no message, and the tutorial's queue needs none" {
	put task
	run -64 worker -q "$queue" --until-empty --
	[ "$output" = "worker: there is no command after -- (see worker --help)" ]
	run -64 rpc-server -W 1 --
	[ "$(depth "$queue")" -eq 1 ]
	work-publish task
	run -0 worker -q task_queue -c 1
	[ -z "$output" ]
	worker --setup -q "$queue" --
}

warns_at_start() { # WARNING COMMAND...
	run -0 worker -q "$queue" --until-empty "${@:2}"
	echo "$output"
	[ "$output" = "${1:+worker: warning: $1}" ]
}

@test "a command that will not start gets a warning before the first job" {
	queue declare "$queue"
	printf '#!/bin/sh\r\n' >crlf
	printf '#!/usr/bin/env sh\r\n' >crlf-env
	printf '#! /absent/sh -e\n' >foreign
	printf '#!/usr/bin/env -S sh\r\n' >tolerant
	echo true >plain
	chmod +x crlf* foreign tolerant plain
	touch text
	warns_at_start "the command 'absent' cannot be run: No such file or directory" absent
	warns_at_start "the command '' cannot be run: No such file or directory" ''
	PATH=$PATH: warns_at_start "the command 'text' cannot be run: Permission denied" text
	warns_at_start "the command '/' cannot be run: Permission denied" /
	for script in crlf crlf-env; do
		PATH=$PWD:$PATH warns_at_start \
			"the #! line of '$script' ends with a carriage return; convert its Windows line endings" $script
	done
	warns_at_start "the interpreter '/absent/sh' of './foreign' cannot be run: No such file or directory" ./foreign
	for command in cat ./plain ./tolerant; do warns_at_start '' $command; done
	run -127 worker -q "$queue" --resident ./crlf
	[[ ${lines[0]} == *'ends with a carriage return'* ]]
}
