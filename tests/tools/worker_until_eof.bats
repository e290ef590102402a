#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --until-eof, and pipelines of workers.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

# Splits each of three documents into three pages, reads each page, and indexes the results in ./log.
pipeline() {
	set -o pipefail
	printf '%s\n' a b c | work-publish -q "$queue.split" -l |
		worker -q "$queue.split" --attempts 3 --until-eof --forward-lines "$queue.ocr" -I {} -- ./pages {} |
		worker -q "$queue.ocr" --attempts 3 --until-eof -P 8 --forward "$queue.index" "$@" -I {} -- ./ocr {} |
		worker -q "$queue.index" --attempts 3 --until-eof -- ./index
}

write_stages() { # PAGE-THAT-FAILS
	printf '#!/bin/sh\nseq -f "$1%%g" 3\n' >pages
	printf '#!/bin/sh\necho "text-$1"\n[ "$1" != %s ]\n' "$1" >ocr
	printf '#!/bin/sh\ncat >>log\n' >index
	chmod +x pages ocr index
}

# bats test_tags=core
@test "a pipeline of three stages gives each result once" {
	write_stages none
	run -0 pipeline
	[ "$(sort log | xargs)" = "$(echo text-{a,b,c}{1,2,3})" ]
	run -1 grep -Ev '^worker: [^ ]+: (created|declared the) queue' <<<"$output"
}

@test "nothing of a job that fails in the middle goes on, and the pipeline gives 1" {
	write_stages b2
	run -1 pipeline --delays 10ms
	[ "$(sort log | xargs)" = "$(echo text-{a1,a2,a3,b1,b3,c1,c2,c3})" ]
	[ "$(receive -q "$queue.ocr.dead" --until-empty)" = b2 ]
}

@test "the worker creates its queue, and outlasts --until-done until its input ends" {
	spawn w bash -c 'until [ -e go ]; do sleep 0.05; done | worker -q "$1" --until-eof -- sh -c "cat >>log"' - "$queue"
	await_consumers 10 1 "$queue"
	declare_queue "$queue.clock"
	run -0 worker -q "$queue.clock" --until-done -- true
	run -0 worker -q "$queue.clock" --until-done -- true
	put late
	touch go
	expect_status 0 w
	[ "$(cat log)" = late ]
}

@test "input gets one warning without a terminal, and neither a job nor the health check reads it" {
	put a b
	run -0 worker -q "$queue" --until-eof --health-check 'cat >>log' -- sh -c 'cat >>log' < <(seq 100000)
	[ "$output" = "worker: $queue: warning: standard input has data, which is ignored; a log belongs on standard error; to make jobs of the data, pipe it through work-publish -q $queue -l, or give the worker that prints it --forward $queue" ]
	[ "$(cat log)" = ab ]
}

# bats test_tags=core
@test "data on the input is not its end" {
	put early
	spawn w bash -c '{ echo data; until [ -e go ]; do sleep 0.05; done; } |
		worker -q "$1" --until-eof -- sh -c "cat >>log; echo >>log"' - "$queue"
	await_log 'standard input has data' w.err
	await 10 has_run 1
	declare_queue "$queue.clock"
	run -0 worker -q "$queue.clock" --until-done -- true
	run -0 worker -q "$queue.clock" --until-done -- true
	put late
	touch go
	expect_status 0 w
	[ "$(xargs <log)" = 'early late' ]
}

@test "an input that is closed, or open only for writing as after nohup, has ended" {
	put a
	run -0 worker -q "$queue" --until-eof -W 60 -- cat 0>/dev/null
	[ "$output" = a ]
	put b
	run -0 bash -c 'worker -q "$1" --until-eof -W 60 -- cat <&-' - "$queue"
	[ "$output" = b ]
	put c
	run -0 worker -q "$queue" --until-eof -W 60 -- cat 0> >(cat)
	[ "$output" = c ]
}

@test "a stage that ends into a pipe warns if its queue has another consumer" {
	local warning="worker: $queue: warning: queue '$queue' has other consumers, whose jobs may still be running; the pipeline can end without their results"
	into_pipe() { worker -q "$queue" "$@" -- cat </dev/null 2>&1 | cat; }
	declare_queue "$queue.next"
	put a b c
	[ -z "$(into_pipe --until-eof --forward "$queue.next")" ]
	put long
	spawn other worker -q "$queue" -- sh -c 'echo ran >>log; until [ -e go ]; do sleep 0.05; done'
	await 10 has_run 1
	[ "$(into_pipe --until-eof --forward "$queue.next")" = "$warning" ]
	[ -z "$(into_pipe --until-done --forward "$queue.next")" ]
	[[ $(on_terminal "worker -q $queue --until-done --forward $queue.next -- cat | cat") == *"$warning"* ]]
	[ "$(into_pipe --until-eof)" = "$warning" ]
	[ -z "$(into_pipe --until-done)" ]
	worker -q "$queue" --until-eof --forward "$queue.next" -- cat </dev/null >file 2>&1
	[ ! -s file ]
}

@test "an earlier consumer gets that warning only on a classic queue, which does not count one that is busy" {
	for type in classic quorum; do
		queue declare "$queue.$type" --queue-type $type
		spawn other worker -q "$queue.$type" -- true
		await_consumers 10 1 "$queue.$type"
		spawn "$type" bash -c 'until [ -e "$2" ]; do sleep 0.05; done | worker -q "$1" --until-eof -- true 2>&1 | cat' \
			- "$queue.$type" "$type.eof"
		await_consumers 10 2 "$queue.$type"
		stop_worker other
		await_consumers 10 1 "$queue.$type"
		touch "$type.eof"
		expect_status 0 "$type"
	done
	grep -q "queue '$queue.classic' had other consumers, whose jobs may still be running" classic.out
	[ ! -s quorum.out ]
}

@test "the progress line has no percentage until the input has ended" {
	put quick long
	printf '#!/bin/sh\n[ "$(cat)" = quick ] || until [ -e go ]; do sleep 0.05; done\n' | install /dev/stdin job
	spawn_terminal w "until [ -e eof ]; do sleep 0.05; done | worker -q $queue --until-eof -- ./job >file"
	await_log '1 done, .*1 left' w.out
	run -1 grep % w.out
	touch eof
	await_log '1 done, 50 %' w.out
}

@test "the lines of a stage name its queue, and those of another worker do not" {
	put a
	run -0 worker -v -q "$queue" --until-eof -- true </dev/null
	[ "${lines[-1]}" = "worker: $queue: 1 job succeeded, 0 given up" ]
	put a b c
	run -1 worker -q "$queue" -c 1 --forward "$queue.next" -- false
	[ "${lines[-1]}" = "worker: $queue: no job succeeded; 1 attempt failed" ]
	run -1 sh -c 'worker "$@" >file' sh -q "$queue" -c 1 --forward "$queue.next" -- false
	[ "${lines[-1]}" = 'worker: no job succeeded; 1 attempt failed' ]
	run -1 worker -q "$queue" -c 1 -- false
	[ "${lines[-1]}" = 'worker: no job succeeded; 1 attempt failed' ]
}

@test "a time limit before the end of the input gives 1" {
	mkfifo input
	run -1 worker -q "$queue" --until-eof -W 2 -- true <>input
	[[ $output == *"stopped by the time limit; jobs may be left" ]]
}

@test "an input that cannot be read gives 74, a terminal 64, and a missing queue with --declare=passive 67" {
	run -74 worker -q "$queue" --until-eof -- true <.
	[[ $output == "worker: $queue: cannot read standard input: Is a directory"* ]]
	run -64 on_terminal "worker -q $queue --until-eof -- true"
	[[ $output == *"--until-eof waits for the end of a pipe, but standard input is a terminal; use --until-done"* ]]
	run -67 worker -q "$queue.none" --until-eof --declare=passive -- true </dev/null
}

@test "after the jobs of --count, a further one gives 1 without the end of the input, which may be waiting for room" {
	mkfifo input
	put a b
	run -1 timeout -s KILL 20 worker -q "$queue" --until-eof -c 1 -- true <>input
	await_depth 10 1 "$queue"
	run -1 worker -q "$queue" --until-eof -c 1 -W 3 -- true <>input
	[[ $output == *"stopped by the time limit; jobs may be left" ]]
	put c
	run -0 worker -q "$queue" --until-eof -c 1 -- true </dev/null
}
