#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Captured outputs that real programs write, also from processes that outlast the command.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	setup_case
	next=$queue.next
	write_waiters
}

held="its command has exited, but a background process keeps its output open; \
detach a daemon with '( task ) >/dev/null 2>&1 &'"
through_tee=(bash -c 'exec > >(tee -a log); cat')

stage() { worker -q "$queue" --forward "$next" --until-empty -W 60 "$@"; } # OPTION... -- COMMAND...
bodies() { receive -q "$next" --until-empty | xargs; }

forwards_through_tee() { # JOBS
	seq "$1" | work-publish -q "$queue" -l
	declare_queue "$next"
	run -0 stage -P 8 -W 300 -- "${through_tee[@]}"
	[[ $output != *"$held"* ]]
	receive -q "$next" --until-empty | sort -n | cmp - <(seq "$1")
}

# bats test_tags=core
@test "--forward sends what a background process writes after the command's exit" {
	put a b
	run -0 stage -- sh -c 'body=$(cat); (./reaped $$; sleep 0.1; echo "$body") &'
	[ "$output" = "worker: $queue: created queue '$next'" ]
	[ "$(bodies)" = 'a b' ]
}

@test "jobs that log through tee give whole results" {
	forwards_through_tee 40
}

# bats test_tags=slow
@test "1,000 jobs that log through tee give whole results beside a busy processor" {
	spawn busy sh -c 'while :; do :; done'
	forwards_through_tee 1000
}

# bats test_tags=timing
@test "real programs give --collect the output of a pipe" {
	"$tests/tools/writers.py" "$queue" collect
}

# bats test_tags=timing
@test "real programs give --reply the output of a pipe" {
	"$tests/tools/writers.py" "$queue" reply
}

# bats test_tags=timing
@test "real programs give --forward the output of a pipe" {
	"$tests/tools/writers.py" "$queue" forward
}

# bats test_tags=timing
@test "real programs give --forward-lines the output of a pipe" {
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
	[[ $output != *"$held"* ]]
	put b
	run -1 worker -q "$queue" -c 1 -W 60 --attempts 1 --collect --job-timeout 200ms -- \
		sh -c 'trap "exit 0" TERM; setsid ./linger 2>&- & wait'
	[[ $output == *'did not end within'* && $output != *"$held"* ]]
}

@test "the background process of a failed forwarding job can still write" {
	put a
	spawn w worker -q "$queue" --forward "$next" --attempts 1 -- \
		sh -c '(./linger; head -c 2M /dev/zero && echo survived >>log) & exit 3'
	await 10 holds 1 "$queue.dead"
	touch go
	await 10 has_run 1
	stop_worker
	[ "$(depth "$next")" = 0 ]
}

# bats test_tags=slow
@test "a daemon holds its job, and is named once after five seconds" {
	work-publish -q "$queue" --message-id m1 a
	declare_queue "$next"
	SECONDS=0
	spawn w worker -q "$queue" --forward "$next" -c 1 -- sh -c 'cat; (./linger; echo b) &'
	await_log 'background process' w.err
	[ "$SECONDS" -ge 5 ]
	sleeps "$w_pid"
	[ "$(depth "$next")" = 0 ]
	touch go
	expect_status 0 w
	[ "$(<w.err)" = "worker: message 'm1': $held" ]
	[ "$(bodies)" = ab ]
}

@test "a daemon that is detached as the warning says does not hold its job, and survives" {
	local advice=${held#*with \'}
	advice=${advice%\'}
	put a
	declare_queue "$next"
	run -0 stage -- sh -c "cat; ${advice/task/./linger; echo survived >>log}"
	[ "$output, $(bodies)" = ', a' ]
	touch go
	await 10 has_run 1
}

# bats test_tags=timing
@test "--job-timeout ends a job that a daemon holds, with its process group, and forwards nothing" {
	local daemon
	for daemon in './linger' 'setsid ./linger' "sh -c 'trap \"\" TERM; exec ./linger'"; do
		put a
		run -1 stage --attempts 1 --job-timeout 1 --kill-after 200ms -- sh -c "cat; $daemon & echo \$! >pid"
		[[ $output == *"$held"*"did not end within 1 s; it goes to '$queue.dead'"* ]]
		if [[ $daemon == setsid* ]]; then kill "$(<pid)"; else await_end "$(<pid)"; fi
	done
	[ "$(depth "$queue.dead") $(depth "$next")" = '3 0' ]
}

# bats test_tags=timing
@test "at --job-timeout, a background process has the time of --kill-after" {
	put a
	run -1 --separate-stderr worker -q "$queue" -c 1 --collect --job-timeout 1 --kill-after 60 -- \
		sh -c '(trap "sleep 0.2; echo cleaned up; exit" TERM; ./linger) &'
	[ "$output" = 'cleaned up' ]
}

# bats test_tags=timing
@test "the wait keeps the slot and the key, and counts in the job log" {
	local job=(sh -c 'body=$(cat); echo "start $body" >>log; (sleep 0.5; echo "end $body" >>log; echo "$body") &')
	put a b
	run -0 stage --joblog jobs -- "${job[@]}"
	[ "$(bodies), $(xargs <log)" = 'a b, start a end a start b end b' ]
	[ "$(awk 'NR > 1 && $4 >= 0.5' jobs | wc -l)" = 2 ]
	: >log
	put c d
	run -0 stage -P 2 --order-by routing-key -- "${job[@]}"
	[ "$(bodies), $(xargs <log)" = 'c d, start c end c start d end d' ]
}

@test "after --grace, a stop terminates a job that a daemon holds, and requeues its message" {
	put a
	spawn w worker -q "$queue" --forward "$next" --grace 200ms -- \
		sh -c 'cat; (./reaped $$; echo >>log; ./linger) & echo $! >pid'
	await 10 has_run 1
	kill -TERM "$w_pid"
	expect_status 75 w
	await_end "$(<pid)"
	await_depth 10 1 "$queue"
	[ "$(depth "$next")" = 0 ]
}

@test "a stop still forwards what a writer adds within --grace" {
	put a
	spawn w worker -q "$queue" --forward "$next" --grace 600 -- sh -c '(./reaped $$; echo >>log; ./linger; echo late) &'
	await 10 has_run 1
	kill -TERM "$w_pid"
	await_consumers 10 0 "$queue"
	touch go
	expect_status 0 w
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

@test "Node.js loses nothing at process.exit() if its output is below 1 MiB" {
	[ "$(uname)" = Linux ] || skip 'only Linux enlarges pipes'
	put a
	run -0 stage -- node -e 'console.log("x".repeat(999999)); process.exit(0)'
	[ "$(receive -q "$next" --until-empty -F '%S\n')" = 1000000 ]
}

# Each job keeps a file, and the pipes of its output and its errors, until all have started.
@test "-P 300 --collect works with 1,024 descriptors" {
	seq 300 | work-publish -q "$queue" -l
	mkfifo barrier
	exec 7<>barrier
	spawn w bash -c 'ulimit -n 1024 && exec worker "$@"' - -q "$queue" -P 300 -c 300 --attempts 1 --collect -- \
		sh -c 'head -c 140000 /dev/zero; echo >>log; read -r _ <barrier'
	await 60 has_run 300
	printf '\n%.0s' {1..300} >&7
	expect_status 0 w
	exec 7<&-
	[ "$(wc -c <w.out)" = 42000000 ]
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
