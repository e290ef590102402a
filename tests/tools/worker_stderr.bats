#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A job's standard error, which the worker captures for dead letters.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

@test "after --setup, a job's background child outlives the worker only with its own standard error" {
	worker --setup -q "$queue"
	put task
	echo 'until [ -e go ]; do sleep 0.05; done; sh -c "echo late >&2"; echo $? >"$1"' >child
	worker -q "$queue" -c 1 sh -c 'sh child inherited & sh child redirected >>log 2>&1 &' >out 2>err 3>&-
	touch go
	await_log '^141$' inherited
	await_log '^0$' redirected
}

@test "a dead letter names the time limit that its job exceeded, before the job's last words" {
	local limit='command did not end within 1 s (--job-timeout)'
	worker --setup -q "$queue" --attempts 1
	put silent talks
	run -1 worker -q "$queue" --attempts 1 --job-timeout 1 -P 2 -c 2 -I {} -- \
		sh -c '[ "$1" = silent ] || { trap "exit 0" TERM; echo begun >&2; }; sleep 100 & wait' sh {}
	receive -q "$queue.dead" -c 2 -W 60 -F '%s: %{x-last-error}\n' | sort >got
	printf '%s\n' "silent: $limit" "talks: $limit\\nbegun" | cmp - got
}
