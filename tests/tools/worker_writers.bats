#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Captured outputs that real programs write, also from processes that outlast the command.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables
# bats file_tags=anybroker

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	[ "$(uname)" = Linux ] || skip 'only Linux tells whether a file has a writer'
	setup_case
	next=$queue.next
	write_waiters
}

gave_up="a background process keeps its output open, so only what was written before the command's exit is used; \
to wait for all of it, run the job's commands as 'set -o pipefail; { ...; } | tee log'; \
detach a daemon with '( task ) >/dev/null 2>&1 &'"
through_tee=(bash -c 'exec > >(tee -a log); cat')

stage() { worker -q "$queue" --forward "$next" --until-empty -W 60 "$@"; } # OPTION... -- COMMAND...
bodies() { receive -q "$next" --until-empty | xargs; }

forwards_through_tee() { # JOBS
	seq "$1" | work-publish -q "$queue" -l
	declare_queue "$next"
	run -0 stage -P 8 -W 300 -- "${through_tee[@]}"
	[[ $output != *"$gave_up"* ]]
	receive -q "$next" --until-empty | sort -n | cmp - <(seq "$1")
}

# bats test_tags=core
@test "--forward sends what a background process writes after the command's exit" {
	put a b
	run -0 stage -- sh -c 'body=$(cat); (./reaped $$; sleep 0.1; echo "$body") &'
	[ "$output" = "worker: created queue '$next'" ]
	[ "$(bodies)" = 'a b' ]
}

@test "jobs that log through tee give whole results, also if the temporary folder is unusable" {
	forwards_through_tee 40
	TMPDIR=missing forwards_through_tee 40
}

# bats test_tags=slow
@test "1,000 jobs that log through tee give whole results beside a busy processor" {
	spawn busy sh -c 'while :; do :; done'
	forwards_through_tee 1000
}

# bats test_tags=timing
@test "real programs give --collect the output of a pipe, except where the manual says otherwise" {
	"$tests/tools/writers.py" "$queue" collect
}

# bats test_tags=timing
@test "real programs give --reply the output of a pipe, except where the manual says otherwise" {
	"$tests/tools/writers.py" "$queue" reply
}

# bats test_tags=timing
@test "real programs give --forward the output of a pipe, except where the manual says otherwise" {
	"$tests/tools/writers.py" "$queue" forward
}

# bats test_tags=timing
@test "real programs give --forward-lines the output of a pipe, except where the manual says otherwise" {
	"$tests/tools/writers.py" "$queue" forward-lines
}

@test "a real program whose output does not fit into the folder fails in each mode" {
	need_mounts
	for mode in collect reply forward forward-lines; do
		on_small_disk size=64k '"$@" disk' "$tests/tools/writers.py" "$queue.$mode" "$mode"
	done
}

# bats test_tags=timing
@test "a failed job's late output is in its reply, and is collected" {
	local job=(sh -c '(./reaped $$; echo why) & exit 3')
	spawn w rpc-server -q "$queue" -- "${job[@]}"
	await_consumers 10 1 "$queue"
	run -1 --separate-stderr rpc-call -q "$queue" -W 60 request
	[ "$output" = why ]
	stop_worker
	put a
	run -1 --separate-stderr worker -q "$queue" -c 1 -W 60 --collect -- "${job[@]}"
	[ "$output" = why ]
}

@test "a forwarding job that fails, and any job that is terminated, is not awaited" {
	put a
	run -1 stage -c 1 --attempts 1 -- sh -c './linger 2>&- & exit 3'
	[[ $output != *"$gave_up"* ]]
	put b
	run -1 worker -q "$queue" -c 1 -W 60 --attempts 1 --collect --job-timeout 200ms -- \
		sh -c 'trap "exit 0" TERM; setsid ./linger 2>&- & wait'
	[[ $output == *'did not end within'* && $output != *"$gave_up"* ]]
}

@test "giving up warns once, signals nothing, and a redirected child causes no warning" {
	put a b
	run -0 stage -P 2 -- sh -c 'cat; echo; (./linger; echo survived >>log) 2>&- &'
	[ "$(grep -cF "$gave_up" <<<"$output")" = 1 ]
	[[ $output != *'not forwarding'* ]]
	[ "$(bodies | tr ' ' '\n' | sort | xargs)" = 'a b' ]
	put c
	run -0 stage -- sh -c 'cat; ( ./linger ) >/dev/null 2>&1 &'
	[ "$output $(bodies)" = ' c' ]
	touch go
	await 10 has_run 2
}

# bats test_tags=timing
@test "each forwarded job whose later bytes are dropped is named" {
	for id in m1 m2; do work-publish -q "$queue" --message-id "$id" "$id"; done
	run -0 stage -P 2 -- sh -c 'cat; (./reaped $$; sleep 0.2; echo late; ./linger) 2>&- &'
	for id in m1 m2; do
		[[ $output == *"'$id': not forwarding 5 bytes written after the command's exit"* ]]
	done
	[ "$(receive -q "$next" --until-empty | sort | xargs)" = 'm1 m2' ]
}

# bats test_tags=slow,timing
@test "a child that never stops writing is given up after ten seconds" {
	put early
	SECONDS=0
	run -0 stage -- sh -c 'cat; (./reaped $$; sleep 0.2; while [ -e linger ] && [ ! -e go ]; do
		echo tick; sleep 0.1; done) 2>&- &'
	[ "$SECONDS" -ge 9 ]
	[[ $output == *"$gave_up"*'not forwarding'* ]]
	[ "$(bodies)" = early ]
}

# bats test_tags=timing
@test "the wait keeps the slot and the key, counts in the job log, and is not limited by --job-timeout" {
	local job=(sh -c 'body=$(cat); echo "start $body" >>log; (sleep 1.3; echo "end $body" >>log; echo "$body") &')
	put a b
	run -0 stage --job-timeout 1 --joblog jobs -- "${job[@]}"
	[ "$(bodies), $(xargs <log)" = 'a b, start a end a start b end b' ]
	[ "$(awk 'NR > 1 && $4 >= 1.3' jobs | wc -l)" = 2 ]
	: >log
	put c d
	run -0 stage -P 2 --order-by routing-key -- "${job[@]}"
	[ "$(bodies), $(xargs <log)" = 'c d, start c end c start d end d' ]
}

# bats test_tags=timing
@test "a stop shortens the wait, so that the job is acknowledged within --grace" {
	put a
	spawn w worker -q "$queue" --forward "$next" --grace 3 -- sh -c '(./reaped $$; echo >>log; ./linger) &'
	await 10 has_run 1
	kill -TERM "$w_pid"
	strictly expect_status 0 w 5
	grep -qF "$gave_up" w.err
	[ "$(depth "$queue")" = 0 ]
}

# bats test_tags=timing
@test "a stop still forwards what a writer adds two seconds later" {
	put a
	spawn w worker -q "$queue" --forward "$next" -- sh -c '(./reaped $$; echo >>log; ./linger; sleep 2; echo late) &'
	await 10 has_run 1
	touch go
	stop_worker
	[ "$(bodies)" = late ]
}

@test "a job that is awaited survives a lost connection without running again" {
	spawn_proxy
	work-publish -q "$queue" --message-id m1 a
	spawn w worker --url "$through$past$vhost" -q "$queue" --forward "$next" -c 1 -W 60 -- \
		sh -c '(./reaped $$; echo >>log; ./linger; echo result) &'
	await 10 has_run 1
	kill "$proxy_pid"
	await_log 'connection' w.err
	touch go
	expect_status 0 w
	[ "$(bodies), $(wc -l <log), $(depth "$queue")" = 'result, 1, 0' ]
}

@test "a terminal gets one hint if jobs open their output again, and none after the remedy" {
	local words="a job has opened its captured output again, as /dev/stdout, where '>' erases what it has written \
before; if it does that, run it as bash -o pipefail -c './job | cat'"
	local command="worker -q $queue --forward $next --until-empty -W 60 --"
	printf '#!/bin/sh\necho one >/dev/stdout; echo two >/dev/stdout\n' >job
	chmod +x job
	put a b
	run -0 on_terminal "$command ./job"
	[ "$(grep -cF "$words" <<<"$output") $(bodies)" = '1 two two' ]
	put a b
	run -0 on_terminal "$command ${words#*run it as }"
	[[ $output != *'output again'* ]]
	[ "$(bodies)" = 'one two one two' ]
	put a
	run -0 stage -- ./job
	[ "$output" = '' ]
}

without_leases() { # COMMAND...
	[ -e no_leases.so ] || "${CC:-cc}" -D_GNU_SOURCE -shared -fPIC -o no_leases.so "$tests/preload/no_leases.c" -ldl
	ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0 LD_PRELOAD=$PWD/no_leases.so "$@"
}

@test "on a file system without leases, the output is read at the command's exit" {
	put a
	declare_queue "$next"
	run -0 without_leases stage -- sh -c 'cat; ./linger 2>&- &'
	[ "$output, $(bodies)" = ', a' ]
}

unseen_writer="what a background process writes after the command's exit can be lost, as '.' has no file leases; \
run the job's commands as 'set -o pipefail; { ...; } | tee log'"

@test "without leases, a job that leaves its output to a slow background process causes one warning" {
	declare_queue "$next"
	put a b
	TMPDIR=. run -0 without_leases stage -- bash -c 'exec > >(exec 2>&-; ./linger; tee -a log); cat'
	[[ $output == "worker: warning: message '"*"': $unseen_writer" ]]
	[ "${#lines[@]} $(depth "$next")" = '1 0' ]
	put a b
	local advice=${unseen_writer##* as \'}
	advice=${advice%\'}
	run -0 without_leases stage -- bash -c "${advice/.../cat; echo}"
	[ "$output, $(bodies)" = ', a b' ]
	put c
	run -1 without_leases stage --attempts 1 -- bash -c "${advice/.../echo partial; false}"
	[ "$(depth "$next") $(depth "$queue.dead")" = '0 1' ]
}

# bats test_tags=timing
@test "without leases, an output that comes just after the exit is forwarded, with that warning" {
	declare_queue "$next"
	put a
	TMPDIR=. run -0 without_leases stage -- sh -c 'body=$(cat); (./reaped $$; sleep 0.1; echo "$body") &'
	[[ $output == *"$unseen_writer" ]]
	[ "$(bodies)" = a ]
}

# bats test_tags=timing
@test "without leases, a filter that forwards nothing causes no warning, even if a helper ends after it" {
	declare_queue "$next"
	put a b
	run -0 without_leases stage -- bash -c 'exec 2> >(exec >&2; cat; sleep 0.1); sed /a/d'
	[ "$output, $(bodies)" = ', b' ]
}

# bats test_tags=timing
@test "--tag prints what the last job's filters write after its exit" {
	work-publish -q "$queue" --message-id m1 a
	run -0 --separate-stderr worker -q "$queue" -c 1 -W 60 --tag -- bash -c '
		late() { text=$(cat); ./reaped $$; sleep 0.2; echo "$text"; }
		exec > >(late) 2> >(exec >&2; late); echo out; echo err >&2'
	[ "$output, $stderr" = $'m1\tout, m1\terr' ]
}

# bats test_tags=timing
@test "with --tag, a job's daemon delays the end by a second, causes no warning, and keeps its unfinished line" {
	work-publish -q "$queue" --message-id m1 a
	spawn w worker -q "$queue" -c 1 -W 60 --tag -- sh -c '(./reaped $$; sleep 0.2; printf ready; ./linger) &'
	strictly expect_status 0 w 5
	[ "$(<w.out), $(<w.err)" = $'m1\tready, ' ]
}

@test "a script is told that --tag gives up on lines that a slow reader holds up" {
	put a
	mkfifo pipe
	exec 7<>pipe
	spawn w sh -c 'exec worker -q "$0" -c 1 --tag -- sh -c "(./reaped \$\$; yes) &" >pipe' "$queue"
	await_log "warning: not waiting for the rest of a job's output" w.err
	exec 7<&-
}

@test "a terminal is told that --tag gives up on a background process" {
	put a
	run -0 on_terminal "worker -q $queue -c 1 -W 60 --tag -- sh -c './linger &'"
	[[ $output == *"warning: not waiting for the rest of a job's output, which a background process or a slow reader holds up"* ]]
}

# bats test_tags=timing
@test "a signal during the wait for the last lines of --tag does not change the status" {
	put a
	spawn w worker -q "$queue" -c 1 -W 60 --tag -- sh -c '(./reaped $$; sleep 0.5; kill -INT $PPID; ./linger) &'
	expect_status 0 w
}
