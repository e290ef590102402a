#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Jobs whose output does not fit into the temporary folder, and which ignore their write errors.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables
# bats file_tags=anybroker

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
	put 200000 5
	run -0 cramped --forward "$queue.next" --max-jobs 2 -p 2 --attempts 2 --delays 1 -- \
		sh -c 'head -c "$(cat)" /dev/zero'
	[ "$(receive -q "$queue.next" --until-empty -F '%S\n')" = 5 ]
}

@test "in a full folder, a job that prints nothing succeeds, but not one whose first write fails" {
	for mode in --collect "--forward=$queue.next"; do
		put 0 5
		run -1 on_small_disk size=64k 'head -c 64k /dev/zero >disk/filler; TMPDIR=disk worker -W 60 "$@"' \
			-q "$queue" "$mode" --until-done --attempts 1 -- ./job
		[[ $output == *"$full; it goes to '$queue.dead'"* ]]
		[ "$(receive -q "$queue.dead" --until-empty | xargs)" = 5 ]
	done
}

# The first job fills the folder.  The second writes then, and ends only when the first one's file is gone.
write_overlapping_jobs() {
	cat >overlap <<-'END'
		#!/bin/sh
		await() { until "$@"; do sleep 0.02; done; }
		has_room() { (echo >disk/spare) 2>/dev/null; }
		case $1 in
		runaway) head -c 200000 /dev/zero; touch filled; await test -e tried ;;
		early) await test -e filled; echo lost; touch tried; await has_room ;;
		late) await test -e tried; await has_room; echo whole ;;
		esac 2>/dev/null
		exit 0
	END
	chmod +x overlap
}

@test "a cut output fails its job even if another job's end has made room, but a job that writes later succeeds" {
	write_overlapping_jobs
	put runaway early late
	run -1 cramped --forward "$queue.next" -P 3 --until-done --attempts 1 -I {} -- ./overlap {}
	[[ $output == *"(argument 'early'): $full"* ]]
	[ "$(receive -q "$queue.dead" --until-empty | sort | xargs)" = 'early runaway' ]
	[ "$(receive -q "$queue.next" --until-empty | xargs)" = whole ]
}

# Runs words of bash, for which ./overlay is an overlayfs that holds 64 KiB of ./disk.
on_small_overlay() { # WORDS [ARG...]
	mkdir -p lower overlay
	on_small_disk size=64k 'mkdir disk/upper disk/work &&
		mount -t overlay -o lowerdir=lower,upperdir=disk/upper,workdir=disk/work overlay overlay || exit 99
		'"$1" "${@:2}"
}

@test "on overlayfs too, a full folder fails only the jobs that have tried to write" {
	on_small_overlay true 2>/dev/null || skip "cannot mount an overlayfs"
	write_overlapping_jobs
	put runaway early late
	run -1 on_small_overlay 'TMPDIR=overlay worker -W 60 "$@"' \
		-q "$queue" --forward "$queue.next" -P 3 --until-done --attempts 1 -I {} -- ./overlap {}
	[ "$(receive -q "$queue.dead" --until-empty | sort | xargs)" = 'early runaway' ]
	[ "$(receive -q "$queue.next" --until-empty | xargs)" = whole ]
	put 0 5
	run -1 on_small_overlay 'head -c 64k /dev/zero >disk/filler; TMPDIR=overlay worker -W 60 "$@"' \
		-q "$queue" --collect --until-done --attempts 1 -- ./job
	[ "$(receive -q "$queue.dead" --until-empty | xargs)" = 5 ]
}
