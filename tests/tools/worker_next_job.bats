# SPDX-License-Identifier: MIT
# What a message's next job in the same worker keeps of the previous one, and what it does not.
# shellcheck disable=SC2154,SC2016 # variables of worker.bash and spawn; code for other shells

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; }
teardown() { teardown_case; }

# Takes the first message of the queue, and prints these of its headers.
headers() { # QUEUE NAME...
	receive -q "$1" -c 1 -W 60 -F "$(printf '%%{header:%s}|' "${@:2}")"
}

# bats test_tags=core
@test "--halt-after counts a failure that follows status 65" {
	put a
	spawn w worker -q "$queue" --order-by routing-key --halt-after 1 \
		sh -c 'echo >>log; [ "$(wc -l <log)" -gt 1 ] || exit 65; exit 1'
	await 10 eval 'gone "$w_pid" || has_run 3'
	[ "$(wc -l <log)" -eq 2 ]
	expect_status 75 w
}

@test "after a batch's output was refused, each of its messages dies for its own reason" {
	put a b
	run -1 worker -q "$queue" --until-done --attempts 1 --batch 2,60 --forward "$queue.next" -- \
		sh -c '[ "$(wc -l)" -gt 1 ] || { echo alone >&2; exit 1; }; head -c 129M /dev/zero'
	for _ in a b; do
		[ "$(headers "$queue.dead" x-dead-reason x-last-exit x-last-error)" = 'attempts|1|alone|' ]
	done
}

# bats test_tags=core
@test "a message of a failed batch runs only once beyond --max-jobs, and its log has only its own output" {
	put a b
	run worker -q "$queue" --max-jobs 1 --batch 2,60 --collect --joblog jobs -- \
		sh -c 'tee -a log; [ "$(wc -l <log)" -gt 2 ]'
	[ "$(xargs <log)" = 'a b a b' ]
	[ "$(cut -f 6 jobs | xargs)" = 'Receive 4 2 2' ]
}

# The fast jobs make the worker send requests ahead, so the retry of "bad" waits in the handler's input behind "long".
# bats test_tags=timing
@test "a retry that a stop takes back from a resident handler keeps its last status and error" {
	put {1..300} bad long
	spawn w worker -q "$queue" --resident --prefetch 500 --attempts 100 --delays 1ms -W 3 -- /usr/bin/python3 -uSc '
import os, time
for line in open(0, "rb", buffering=0):
    while b"\"long\"" in line and not os.path.exists("go"):
        open("waiting", "w").close()
        time.sleep(0.02)
    os.write(3, line.split()[0] + (b" 7 broken\n" if b"\"bad\"" in line else b" 0\n"))'
	await 10 test -e waiting
	await_consumers 10 0 "$queue"
	touch go
	expect_status 0 w
	[ "$(headers "$queue" x-last-exit x-last-error)" = '7|broken|' ]
}
