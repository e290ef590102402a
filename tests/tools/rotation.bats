#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Output files that are rotated, truncated or deleted under a running program, and readers that exit.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export queue=rotation_$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

deliver() { put "$1" && await_log "^$1\$" "${2:-log}"; } # BODY [FILE]

# Starts a command line that writes the queue's messages to ./log.
start() { # WORDS
	spawn r bash -c "exec $1"
	deliver one "${2:-log}"
}

stop() {
	kill -TERM "$r_pid"
	expect_status 0 r
}

rotate() { # DIRECTIVE...
	printf '%s\n' "$PWD/log {" 'rotate 1000' missingok "su $(id -un) $(id -gn)" "$@" '}' >rules
	chmod 644 rules
	PATH=$PATH:/usr/sbin logrotate -f -s state rules
}

keeps() { receive -q "$queue" --until-empty | grep -x "$1"; } # BODY

@test "the files of -o and --joblog follow the umask" {
	put a b
	(umask 027 && receive -q "$queue" -c 1 -o log && worker -q "$queue" -c 1 --joblog jobs true)
	[ "$(find log jobs -perm 640)" = $'log\njobs' ]
}

@test "-o appends data, ends a cut line, and leaves standard output alone" {
	printf 'old\ncu' >log
	put a b
	run -0 on_terminal "receive -q $queue -c 2 -o log 2>errors"
	[ -z "$output" ]
	[ "$(xargs <log)" = 'old cu a b' ]
	put c d e
	[ "$(receive -q "$queue" -c 1 -o -)" = c ]
	[ "$(receive -q "$queue" -c 1 --output-file /dev/stdout)" = d ]
	receive -q "$queue" -c 1 --output-dir folder
	[ "$(cat folder/*)" = e ]
}

@test "-o refuses what it cannot use, and takes nothing" {
	put a
	run -73 receive -q "$queue" -o missing/log
	[ "$output" = "receive: cannot write file 'missing/log': No such file or directory" ]
	run -64 receive -q "$queue" -o ''
	[[ $output == *'needs the name of a file'* ]]
	run -64 receive-logs -o log --output-dir folder
	[[ $output == *'--output-file and --output-dir exclude each other'* ]]
	[ "$(depth "$queue")" = 1 ]
}

rotates_under_traffic() { # PADDING DIRECTIVE...
	queue declare "$queue"
	spawn r receive_logs_topic -e amq.topic -q "$queue" -F '%s\n' -o log "$queue"
	await_consumers 10 1 "$queue"
	spawn s bash -c 'for ((i = 1; ; i++)); do [ ! -e enough ] || exit 0; printf "%0$1d\n" $i; read -rt 0.002 <> <(:); done |
		tee sent | send -l -e amq.topic -r "$queue"' - "$1"
	for _ in {1..4}; do
		await 30 test -s log
		rotate "${@:2}"
	done
	touch enough
	expect_status 0 s
	deliver end
	stop
	cmp <(zcat -f log.4* log.3* log.2* log.1* log) <(cat sent - <<<end)
	[ ! -s r.err ]
}

@test "-o loses and repeats nothing under logrotate" { rotates_under_traffic 1 create compress delaycompress; }

# bats test_tags=slow
@test "-o cuts no large record under logrotate with nocreate" {
	rotates_under_traffic 20000 nocreate compress delaycompress
	[ "$(zcat log.3.gz | wc -L)" = 20000 ]
	[ $(($(zcat log.3.gz | wc -c) % 20001)) = 0 ]
}

@test "a missing name is created after a second, no more readable than the old file" {
	install -m 600 /dev/null log
	start 'receive -q $queue -o log'
	rm log
	began=$(now_ms)
	deliver two
	[ $(($(now_ms) - began)) -ge 950 ]
	[ "$(stat -c %a log)" = 600 ]
}

@test "a name that stays unwritable is 74, and the message stays" {
	start 'receive -q $queue -o log'
	rm log
	mkdir log
	put two
	expect_status 74 r
	[ "$(<r.err)" = "receive: cannot write file 'log': Is a directory" ]
	keeps two
}

@test "a name that becomes writable within the second is used" {
	spawn r receive -q "$queue" -o log --transform "sh -c 'cat; [ ! -d log ] || { sleep 0.2; rmdir log; } >&- &'"
	deliver one
	rm log
	mkdir log
	deliver two
}

@test "only the symbolic links of the first opening are followed" {
	ln -s log link
	start 'receive -q $queue -o link'
	mv log log.1
	touch log
	deliver two
	touch secret
	ln -sf secret log
	put three
	expect_status 74 r
	[ ! -s secret ]
	mkdir folder other
	start 'receive -q $queue -o folder/log' folder/log
	mv folder old
	ln -s other folder
	put four
	expect_status 74 r
	grep 'its name now leads through another symbolic link' r.err
	[ ! -e other/log ]
}

@test "the new file and its directory are synced before the ack" {
	need_ptrace
	spawn r env ASAN_OPTIONS=detect_leaks=0 strace -y -o calls -e trace=fsync,fdatasync,write,sendmsg,sendto,writev \
		receive -q "$queue" -c 2 -o log
	deliver one
	mv log log.1
	touch log
	put two
	expect_status 0 r
	steps=$(sed -nE "s|^fsync.*$PWD>.*|directory|p; s|^write.*/log.*|write|p; s|^fdatasync.*|sync|p
		s|.*socket.*<\\\\0P.*|ack|p" calls | xargs)
	[[ $steps =~ ^directory\ write\ sync\ (ack\ )?directory\ write\ (ack\ )?sync\ ack$ ]]
}

@test "a deleted standard output is 74 before the next ack" {
	for option in '' --no-sync; do
		start "receive -q $queue $option >>log"
		rotate create compress
		put two
		expect_status 74 r
		[ "$(<r.err)" = 'receive: cannot write standard output: its file was deleted; use -o FILE, which follows a rotation' ]
		keeps two
	done
}

@test "a deleted standard output is 74 before the next checkpoint" {
	queue declare --queue-type stream "$queue"
	start 'receive -q $queue --checkpoint state >log'
	rm log
	put two
	expect_status 74 r
	receive -q "$queue" --checkpoint state --until-empty | grep -x two
}

@test "temporary files, a renamed file and a peek keep working" {
	for words in '1<>log' '>log 7<log'; do
		start "receive -q $queue -c 2 $words"
		exec 8<log
		rm log
		put two
		expect_status 0 r
		grep -x two <&8
		exec 8<&-
	done
	start 'receive -q $queue -c 2 >log'
	mv log log.1
	deliver two log.1
	expect_status 0 r
	put a
	receive -q "$queue" --peek --judge 'rm log' >log
	bash -c 'exec >log; rm log; receive -q $queue -c 1'
}

@test "move --discard keeps the messages whose file was deleted" {
	put a
	run -74 move --discard=log --judge 'rm log' "$queue"
	[[ $output == *"cannot write file 'log': it was deleted"* ]]
	keeps a
}

@test "copytruncate leaves no hole, and the descriptor's flags stay" {
	exec 7>log
	flags=$(grep flags /proc/self/fdinfo/7)
	start 'receive -q $queue >&7'
	rotate copytruncate
	put two
	await 30 test -s log
	cmp log <<<two
	[ "$(grep flags /proc/self/fdinfo/7)" = "$flags" ]
}

@test "a worker warns once of a deleted standard output, and of its --once file" {
	queue declare "$queue"
	spawn r bash -c 'exec worker -q $queue -c 3 --once ids awk 1 >>log'
	send -q "$queue" --message-id one one
	await_log one ids
	rm log ids
	for id in two three; do send -q "$queue" --message-id $id $id; done
	expect_status 0 r
	diff - r.err <<-END
		worker: warning: the file of standard output was deleted, so the output of jobs is lost; rotate it with copytruncate
		worker: warning: the --once file 'ids' was deleted or replaced, so the next worker will not know which jobs this one has done
	END
}

@test "the job log follows its name, with its header, also at the exit" {
	queue declare "$queue"
	spawn r worker -q "$queue" -c 4 --joblog log -I {} true {}
	for how in create nocreate nocreate last; do
		put $how
		await_log "true $how" log
		[[ $(cut -f 1 log | xargs) == Seq\ [1-4] ]]
		[ $how = last ] || rotate $how compress
	done
	expect_status 0 r
	[ ! -s r.err ]
}

@test "a job log whose name is unusable stays in its file" {
	put a b
	run -0 worker -q "$queue" -c 2 --joblog log sh -c '[ -d log ] || { mv log log.1; mkdir log; }'
	[ "$output" = "worker: warning: cannot open job log 'log' again: Is a directory; its lines go to the previous file" ]
	[ "$(wc -l <log.1)" = 3 ]
}

# Runs a worker whose descriptor 7 is a pipe without a reader.
without_reader() { # WORDS
	[ -p fifo ] || mkfifo fifo
	env --default-signal=PIPE bash -c "exec 6<>fifo 7>fifo 6<&-; exec worker -q $queue $1"
}

@test "a job that dies because the worker's reader has exited uses no attempt" {
	worker --setup -q "$queue" --attempts 1
	put a b
	for job in 'echo ok' "sh -c 'env echo ok; exit \$?'" "--resident sh -c 'read -r x; echo ok'"; do
		run -74 without_reader "--attempts 1 --until-empty $job >&7"
		[[ $output == *'worker: cannot write standard output: its reader has exited; requeuing the job and stopping'* ]]
	done
	for option in --tag --collect; do
		run -141 without_reader "--attempts 1 $option echo ok >&7"
		[[ $output == *'worker: cannot write standard output: its reader has exited; '*stopping ]]
	done
	await_depth 10 2 "$queue"
	[ "$(depth "$queue.dead")" = 0 ]
}

@test "a job that dies because the reader of its inherited standard error has exited uses no attempt" {
	put a
	run -74 without_reader "-c 1 sh -c 'echo ok >&2' 2>&7"
}

@test "under head, jobs that ignore SIGPIPE are not dead-lettered" {
	seq 12 | send -q "$queue" -l
	worker --setup -q "$queue" --attempts 1
	job='import os, sys, time
n = int(sys.stdin.read())
while n > 2 and not os.path.exists("gone"): time.sleep(0.02)
print(n)'
	run -74 --separate-stderr bash -o pipefail -c 'worker "$@" | { head -n 2; exec <&-; touch gone; }' - \
		-q "$queue" --attempts 1 --until-done /usr/bin/python3 -S -c "$job"
	[ "$output" = $'1\n2' ]
	[[ $stderr == *'worker: cannot write standard output: its reader has exited; requeuing the job and stopping' ]]
	await_depth 10 10 "$queue"
	[ "$(depth "$queue.dead")" = 0 ]
}

@test "without a reader, a verdict, a timeout and a job with a captured output use their attempt" {
	for job in "sh -c 'exit 65'" '--job-timeout 0.1 sleep 60' "--forward $queue.next false"; do
		put a
		run -1 without_reader "--attempts 1 -c 1 $job >&7"
		[[ $output != *reader* ]]
	done
	await_depth 10 3 "$queue.dead"
}

@test "a SIGPIPE of the job's own uses its attempt" {
	put a
	run -1 worker -q "$queue" --attempts 1 -c 1 sh -c 'exit 141'
	await_depth 10 1 "$queue.dead"
}

@test "without a reader, a failed request is answered, unless it has died of SIGPIPE" {
	queue declare "$queue.replies"
	send -q "$queue" --reply-to "$queue.replies" a
	run -74 without_reader "--reply -c 1 sh -c 'echo ok >&2' 2>&7"
	[ "$(depth "$queue.replies")" = 0 ]
	run -1 without_reader '--reply -c 1 false 2>&7'
	[ "$(depth "$queue.replies")" = 1 ]
}

@test "without a reader, a worker whose queue would go with it stops only at SIGPIPE" {
	mkfifo fifo
	queue declare "$queue.auto" --queue-type classic --auto-delete
	for source in {"","-x -q $queue ","-q $queue.auto "}"-e amq.topic -r $queue"; do
		: >log
		spawn w bash -c "exec 6<>fifo >fifo 6<&- 8>>log; exec worker $source --notify-fd 8 --exit-map 1=reject \
			sh -c 'body=\$(cat); echo >>log; [ \$body != fail ] && echo ok'"
		await 10 test -s log
		printf '%s\n' fail fail print | send -e amq.topic -r "$queue" -l
		expect_status 74 w
		[ "$(wc -l <log)" = 4 ]
		[ "$(grep -c 'its reader has exited, which may be why jobs fail' w.err)" = 1 ]
		grep -q 'stopping, which can delete the queue with its messages$' w.err
	done
}

@test "without a reader, --tag and --collect do not claim to requeue into a queue that goes with the worker" {
	for option in --tag --collect; do
		run -141 without_reader "--exclusive $option echo ok >&7"
		[[ $output == *'its reader has exited; stopping, which can delete the queue with its messages' ]]
		await 10 bash -c "! queue stat $queue"
	done
}
