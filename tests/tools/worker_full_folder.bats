#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Jobs whose output does not fit into the temporary folder.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

# ./job prints as many bytes as its message says, and succeeds.
setup() {
	setup_case
	need_mounts
	printf '#!/bin/sh\nhead -c "$(head -n 1)" /dev/zero 2>/dev/null\nexit 0\n' >job
	chmod +x job
}

full="cannot store its output in 'disk': No space left on device"

# Runs a worker whose temporary folder holds 64 KiB.
cramped() { on_small_disk size=64k 'TMPDIR=disk worker -W 60 "$@"' -q "$queue" "$@"; }

@test "--collect prints nothing of a cut output; its job fails, and the worker goes on" {
	put 200000 5
	run -1 --separate-stderr cramped --collect --until-done --attempts 2 --delays 10ms --joblog jobs -- \
		sh -c './job | tr "\0" x; exit 0'
	[ "$output" = xxxxx ]
	[[ $stderr == *"$full; trying again"*"$full; it goes to '$queue.dead'"* ]]
	[ "$(cut -f 7 jobs | sort -n | xargs)" = '-1 -1 0 Exitval' ]
	peer get-json "$queue.dead" >message
	[[ $(json 'it["headers"]["x-last-error"]' message) == "\"$full"* ]]
}

@test "--forward and --forward-lines send nothing of a cut output" {
	for option in --forward --forward-lines; do
		put 200000 5
		run -1 cramped "$option" "$queue.next" --until-done --attempts 1 -- ./job
		[[ $output == *"$full; it goes to '$queue.dead'"* ]]
		[ "$(receive -q "$queue.next" --until-empty -F '%S\n')" = 5 ]
	done
}

@test "a batch whose output is cut fails" {
	put 200000 5
	run -1 cramped --forward "$queue.next" --batch 2,60 --until-done --attempts 1 -- ./job
	[[ $output == *"batch of 2 messages: $full; trying them one by one"* ]]
	[ "$(receive -q "$queue.next" --until-empty -F '%S\n')" = 5 ]
}

@test "rpc-server answers with x-error and an empty body" {
	declare_queue "$queue.replies"
	work-publish -q "$queue" -t "$queue.replies" 200000
	run -1 cramped --reply -c 1 -- ./job
	[[ $output == *"$full; replying with the error"* ]]
	receive -q "$queue.replies" -c 1 -J >message
	[ "$(json 'it["payload"], it["properties"]["headers"]' message)" = "[\"\", {\"x-error\": \"$full\"}]" ]
}

@test "a failed job's output does not fill the folder while it waits for its retry" {
	put 70001 70000
	run -0 on_small_disk size=128k 'TMPDIR=disk worker -W 60 "$@"' -q "$queue" --forward "$queue.next" --max-jobs 2 \
		-p 2 --attempts 2 --delays 1 -- sh -c 'n=$(cat); head -c "$n" /dev/zero; exit $((n % 2))'
	[ "$(receive -q "$queue.next" --until-empty -F '%S\n')" = 70000 ]
}

# Runs a worker whose temporary folder could hold 256 KiB, but is full.
filled() { on_small_disk size=256k 'head -c 256k /dev/zero >disk/filler; TMPDIR=disk worker -W 60 "$@"' "$@"; }

@test "a full folder uses no attempt and stops the worker, and the freed room that it asks for is enough" {
	worker --setup -q "$queue" --attempts 1
	declare_queue "$queue.replies"
	work-publish -q "$queue" -t "$queue.replies" 200000
	put 200000
	for mode in --collect "--forward $queue.next" "--forward-lines $queue.next --batch 2,60" --reply; do
		# shellcheck disable=SC2086 # several words
		run -74 --separate-stderr filled -q "$queue" $mode --until-done --attempts 1 -- ./job
		[ "$output" = '' ]
		[[ $stderr == *"$full; requeuing the job and stopping; free 200000 bytes there, or set TMPDIR"* ]]
		await_depth 10 2 "$queue"
	done
	[ "$(depth "$queue.dead") $(depth "$queue.next") $(depth "$queue.replies")" = '0 0 0' ]
	on_small_disk size=200000 'TMPDIR=disk worker -W 60 "$@"' -q "$queue" --collect --until-done --attempts 1 ./job >out
	[ "$(wc -c <out)" -eq 400000 ]
}

@test "a full folder does not stop a worker whose queue would go with it" {
	queue declare "$queue" --queue-type classic --auto-delete
	put 200000 5
	run -1 --separate-stderr filled -q "$queue" --collect --until-done --attempts 1 -- sh -c './job | tr "\0" x'
	[[ $stderr != *stopping* ]]
	[ "$output" = xxxxx ]
}

@test "in a full folder, a short output passes, and one that could never fit uses its attempts" {
	put 0 65536 65537
	run -1 on_small_disk size=64k 'head -c 64k /dev/zero >disk/filler; TMPDIR=disk worker -W 60 "$@"' \
		-q "$queue" --forward "$queue.next" -P 3 --until-done --attempts 1 -- ./job
	[[ $output == *"$full; it goes to '$queue.dead'"* ]]
	[ "$(receive -q "$queue.dead" --until-empty | xargs)" = 65537 ]
	[ "$(receive -q "$queue.next" --until-empty -F '%S\n')" = 65536 ]
}

@test "a job that would write for ever loses its pipe, and the folder is blamed whatever its status" {
	for job in 'exec yes' 'yes; exit 65'; do
		put a
		run -1 --separate-stderr cramped --collect --until-done --attempts 1 -- sh -c "$job"
		[ "$output" = '' ]
		[[ $stderr == *"$full; it goes to '$queue.dead'"* ]]
	done
}
