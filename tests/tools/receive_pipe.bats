# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A message in a pipe is acknowledged when it has been read.

# Variables are assigned by spawn and by bats; single-quoted scripts are for other shells.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_pipe_$BATS_TEST_NUMBER
}

exited='receive: the reader of standard output has exited; unread messages were not acknowledged'

# Run a pipeline and exit with the status of its first command.
pipeline() { bash -c "$1"'; exit "${PIPESTATUS[0]}"'; }

@test "a reader that exits without reading takes nothing" {
	seq 1000 | send -q "$q" -l
	run -141 pipeline "receive -q $q --until-empty | until read -t 0; do sleep 0.05; done"
	[ "$output" = "$exited" ]
	run -74 pipeline "trap '' PIPE; receive -q $q -c 5 | true"
	[ "${lines[0]}" = "$exited" ]
	receive -q "$q" --until-empty | cmp - <(seq 1000)
}

@test "exactly the messages that were read whole are acknowledged" {
	for type in classic quorum; do
		seq 1000 | send -q "$q.$type" -l --queue-type="$type"
		run -141 pipeline "receive -q $q.$type --until-empty | dd bs=1 count=22 status=none of=got"
		[ "$(cat got)" = "$(seq 10; echo 1)" ] # half of "11"
		await_depth 10 990 "$q.$type"
		receive -q "$q.$type" --until-empty | sort -n | cmp - <(seq 11 1000)
	done
}

# bats test_tags=timing
@test "head takes no more messages than it shows" {
	fill "$q" 300
	run -141 --separate-stderr pipeline "receive -q $q | { sleep 0.1; head -3; }"
	[ "$output" = "$(seq 3)" ]
	await_depth 10 297 "$q"
	seq -f %020000g 30 | send -l -q "$q.large"
	run -141 pipeline "receive -q $q.large --until-empty | head -3 >/dev/null"
	await_depth 10 27 "$q.large"
	fill "$q.stream" 300 --queue-type stream
	run -141 pipeline "receive -q $q.stream --checkpoint state | head -3"
	[ "$(receive -q "$q.stream" --checkpoint state -c 1)" = 4 ]
}

# bats test_tags=timing
@test "a stop gives a late reader all that has arrived from an auto-delete queue" {
	declare_queue "$q" '{}' '{"auto_delete": true}'
	seq 30 | send -l -q "$q"
	late='until read -t 0; do sleep 0.01; done; sleep 0.2; kill "$(cat pid)"; sleep 1; cat'
	run -0 pipeline "{ echo \$BASHPID >pid; exec receive -q $q; } | { $late; }"
	[ "$output" = "$(seq 30)" ]
	run -67 queue stat "$q"
}

# Cut the link while the trickle withholds all messages but the first.  The proxy closes the connection in place of the
# last one, and the reader begins once the file `go' exists.
receive_over_cut_link() { # OPTION...
	spawn_proxy --poison 'job 60'
	mkfifo fifo
	spawn reader bash -c 'exec <fifo; until [ -e go ]; do sleep 0.02; done; exec cat'
	spawn recv bash -c 'exec receive "$@" >fifo' - -q "$q" -u "$through$past$vhost" "$@"
}

# bats test_tags=timing
@test "messages that waited for the reader at a lost connection are printed once" {
	seq -f 'job %02g' 60 | send -l -q "$q"
	receive_over_cut_link --until-empty
	await_log reconnected recv.err
	touch go
	expect_status 0 recv
	expect_status 0 reader
	[ "$(<reader.out)" = "$(seq -f 'job %02g' 1; seq -f 'job %02g' 60)" ]
}

@test "withheld messages are printed if their queue has gone with the connection" {
	local end
	for end in --until-empty --idle-timeout=0.5; do
		declare_queue "$q" '{}' '{"auto_delete": true}'
		seq -f 'job %02g' 60 | send -l -q "$q"
		receive_over_cut_link "$end"
		await_log 'connecting again' recv.err
		touch go
		await_end "$reader_pid"
		[ "$(head -n 59 reader.out)" = "$(seq -f 'job %02g' 59)" ]
		end_spawned
		rm go fifo proxy.out
	done
}

@test "withheld messages are printed if a stream continues behind them" {
	seq -f 'job %02g' 60 | send -l -q "$q" --queue-type stream
	receive_over_cut_link --offset first --until-empty
	await_log 'connecting again' recv.err
	touch go
	expect_status 0 recv
	expect_status 0 reader
	[ "$(<reader.out)" = "$(seq -f 'job %02g' 60)" ]
}

@test "a checkpoint does not pass unread messages" {
	seq 100 | send -q "$q" -l --queue-type=stream
	run -141 pipeline "receive -q $q --checkpoint state | { read; read; }"
	receive -q "$q" --checkpoint state -c 98 -W 30 | cmp - <(seq 3 100)
}

# bats test_tags=slow
@test "a parent that reads only after the exit gets everything" {
	seq 1000 | send -q "$q" -l
	/usr/bin/python3 -c 'import subprocess, sys
child = subprocess.Popen(sys.argv[1:], stdout=subprocess.PIPE)
assert child.wait(60) == 0
sys.stdout.buffer.write(child.stdout.read())' timeout 100 receive -q "$q" --until-empty >got
	seq 1000 | cmp - got
	[ "$(depth "$q")" -eq 0 ]
}

# bats test_tags=slow
@test "a shell that reads only after the exit gets everything" {
	for shell in bash dash zsh; do
		seq 3 | send -q "$q" -l
		mkfifo $shell
		run -0 timeout 60 $shell -c "exec 3<>$shell; receive -q $q --until-empty >&3 && head -n 3 <&3"
		[ "$output" = "$(seq 3)" ]
	done
	seq 3 | send -q "$q" -l
	run -0 timeout 60 bash -c "exec < <(receive -q $q --until-empty); wait \$! && cat"
	[ "$output" = "$(seq 3)" ]
	[ "$(depth "$q")" -eq 0 ]
}

# bats test_tags=slow
@test "a loop over a process substitution leaves the backlog after a long job; another parent is warned" {
	local source='<(receive -q "$0" --until-empty)' n
	local -a loops=(
		"bash while read -r _; do sleep 35; exit; done < $source"
		"zsh while read -r line; do sleep 35; exit; done < $source"
		"bash while read -ru 3 _; do read -rt 35 _ <>prompt; exit 0; done 3< $source"
		"bash { while ((SECONDS < 8)); do sleep 0.01; done; read -r _; } < $source"
		"bash /usr/bin/python3 -c 'import os, time; os.read(0, 2); time.sleep(35)' < $source"
	)
	mkfifo prompt
	for n in "${!loops[@]}"; do
		fill "$q.$n" 500
		spawn "loop$n" "${loops[n]%% *}" -c "${loops[n]#* }" "$q.$n"
	done
	fill "$q" 500
	run -0 timeout 100 /usr/bin/python3 -c 'import subprocess, sys
child = subprocess.Popen(sys.argv[1:], stdout=subprocess.PIPE, bufsize=0)
assert child.stdout.readline() and child.wait(100) == 0 and len(child.stdout.readlines()) == 499' receive -q "$q" --until-empty
	[ "$output" = "receive: warning: the parent process has stopped reading; the messages in the pipe count as delivered, and are lost unless it reads them" ]
	for n in "${!loops[@]}"; do
		expect_status 0 "loop$n"
		await_depth 10 499 "$q.$n"
	done
}

# Run scripts side by side, each with 500 messages in the queue $Q and a silent broker at $DOWN.
each_leaves() { # COUNT 'INTERPRETER SCRIPT'...
	local n pid
	spawn down /usr/bin/python3 -uc 'import signal, socket
server = socket.create_server(("127.0.0.1", 0)); print(server.getsockname()[1]); signal.pause()'
	await_log . down.out
	for ((n = 2; n <= $#; n++)); do
		fill "$q.$n" 500
		Q=$q.$n DOWN=amqp://127.0.0.1:$(<down.out) spawn "row$n" "${!n%% *}" -c "${!n#* }"
	done
	for ((n = 2; n <= $#; n++)); do
		echo "${!n}"
		pid=row${n}_pid
		await_end "${!pid}" 100
		await_log "$exited" "row$n.err"
		await_depth 10 "$1" "$q.$n"
	done
}

take='rmq receive -q $Q --until-empty -J'
fail='rmq send -J -q x -u $DOWN --connect-timeout 6'
python="/usr/bin/python3 from subprocess import *; import time; p = Popen('exec $take', shell=True, stdout=PIPE, bufsize=0)"

# bats test_tags=slow
@test "a parent that cannot be inspected is not assumed to wait" {
	[ "$EUID" -eq 0 ] || skip 'not root'
	cp "$(command -v rmq)" .
	chmod 755 . rmq
	PATH=$PATH:/usr/sbin:/sbin ASAN_OPTIONS=detect_leaks=0 XDG_CONFIG_HOME=/nonexistent \
		each_leaves 500 "bash runuser -u nobody -- ./$take | $fail"
}

# Only root can see the descriptors of our programs. Sets $python to run as another user.
drop_root() {
	cp "$(command -v rmq)" .
	ln -s rmq worker
	chmod 755 . rmq
	local switch='import os
if os.geteuid() == 0:
    os.setgid(65534); os.setuid(65534)
    os.environ.update(PATH=".:/usr/bin:/bin", ASAN_OPTIONS="detect_leaks=0", XDG_CONFIG_HOME="/nonexistent")
    os.execv("/usr/bin/python3", open("/proc/self/cmdline").read().split("\0")[:-1])
'
	python="${python%% *} $switch${python#* }"
}

# bats test_tags=slow
@test "an ordinary user's parent may start our consumers before it waits" {
	drop_root
	fill "$q" 5
	queue declare "$q.jobs"
	Q=$q run -0 timeout 60 "${python%% *}" -c "${python#* }
others = [Popen(line.split()) for line in ('worker -q $q.jobs true', 'rmq worker -q $q.jobs true', 'rmq receive_logs_topic x')]
print(p.wait(), len(p.stdout.readlines()), *(other.poll() for other in others))
for other in others: other.terminate(); other.wait()"
	[ "$output" = '0 5 None None None' ]
}

# bats test_tags=slow
@test "an ordinary user's sender that was given the pipe and fails takes nothing" {
	drop_root
	each_leaves 500 "$python; run('exec $fail', shell=True, stdin=p.stdout)" \
		"$python; run('exec ${fail/send -J -q x/emit_log -l}', shell=True, stdin=p.stdout)"
}

# bats test_tags=slow
@test "a program that was given the pipe and fails takes nothing" {
	cp "$(command -v fish)" renamed
	each_leaves 500 "bash out=\$($fail -f <($take))" \
		"bash exec sleep 6 3< <($take)" \
		"bash mkfifo fifo; $take >fifo & exec $fail -f fifo" \
		"fish function f; $fail; end; $take | f" \
		"./renamed function f; $fail; end; $take | f" \
		"fish function f; sleep 6 </dev/null; end; $take | f" \
		"ksh $take | $fail" \
		"$python; run('exec $fail', shell=True, stdin=p.stdout)"
}

# bats test_tags=slow
@test "a parent that has begun to read leaves the backlog after a long job" {
	each_leaves 499 "fish $take | while read l; sleep 35; break; end" "$python; p.stdout.readline(); time.sleep(35)"
	grep -q 'waiting for standard output to be read' row2.err
}

@test "a pipeline of ksh, which is a socket, delivers everything" {
	fill "$q" 1000
	ksh -o pipefail -c "receive -q $q -c 5 | head -n 5 && receive -q $q --until-empty | cat" >got
	seq 1000 | cmp - got
	[ "$(depth "$q")" -eq 0 ]
}

# bats test_tags=slow
@test "a waiting parent may have other children, or wait in a thread as Java does" {
	local wait
	for wait in 'other = Popen("cat", stdin=PIPE); p.wait()' \
		'os.set_inheritable(p.stdout.fileno(), True); t = threading.Thread(target=p.wait); t.start(); t.join()'; do
		fill "$q" 5
		Q=$q run -0 timeout 60 "${python%% *}" -c "${python#* }; import os, threading; $wait
print(p.returncode, len(p.stdout.readlines()))"
		[ "$output" = '0 5' ]
	done
}

# bats test_tags=slow
@test "messages that were left to a parent are not said to stay in the queue" {
	fill "$q" 5
	Q=$q spawn parent "${python%% *}" -c "$(sed 's/^[^ ]* //; s/--until-empty/-c 6/' <<<"$python"); p.wait()"
	await 30 is_settled "$q"
	kill "$parent_pid"
	await_log . parent.err
	[ "$(<parent.err)" = 'rmq receive: the parent process has closed the pipe without reading it; acknowledged messages are lost' ]
}

# bats test_tags=slow
@test "a stalled pipeline is waited for, and that is no idle time" {
	seq 200 | send -q "$q" -l
	mkfifo fifo
	spawn reader bash -c 'exec <fifo; until [ -e go ]; do sleep 0.1; done; exec cat'
	spawn recv bash -c 'exec receive -q "$0" -c 200 --idle-timeout 5 >fifo' "$q"
	await_log '^receive: waiting for standard output to be read$' recv.err
	[ "$(depth "$q")" -eq 136 ]
	touch go
	expect_status 0 recv
	expect_status 0 reader
	seq 200 | cmp - reader.out
}

# The reader leaves the whole last message unread, so that message is unacknowledged whenever the connection is cut.
@test "--count met by redeliveries after a cut connection is 75" {
	seq 7 | send -q "$q" -l
	mkfifo fifo
	spawn_proxy
	spawn reader bash -c 'exec <fifo; read -rn 12 -d x; touch seen; until [ -e go ]; do sleep 0.1; done; exec cat'
	spawn recv bash -c 'exec receive -q "$0" -u "$1" -c 8 >fifo' "$q" "$through$past$vhost"
	await 10 test -e seen
	kill -KILL "$proxy_pid"
	await_log reconnected recv.err
	touch go
	expect_status 75 recv
	[ "$(tail -n 1 recv.err)" = 'receive: the connection was lost, and 1 of the 8 printed messages may be duplicates' ]
}

# bats test_tags=slow
@test "JSON on a terminal is valid in any locale, and has no control characters" {
	text=$'Gr\xc3\xb6\xc3\x9fe \xf0\x9f\x90\x87 \x7f \xc2\x9b \xe2\x80\xae'
	escaped='Gr\u00f6\u00dfe \ud83d\udc07 \u007f \u009b \u202e'
	send -q "$q" -H "h=$text" "$text"
	run -0 on_terminal "LC_ALL=C receive -q $q --peek -F '%h'"
	[ "$output" = "{\"h\":\"$escaped\"}" ]
	for locale in C C.UTF-8; do
		on_terminal "LC_ALL=$locale receive -q $q --peek -J" >got
		[ "$(json 'it["properties"]["headers"]["h"]' got)" = "\"$escaped\"" ]
		grep -qF '\u007f \u009b \u202e' got
	done
	grep -q 'Größe' got
}

# Acknowledgements are delayed only briefly, so on a busy machine it may take more than one attempt.
fetches_no_extra() {
	drop "$q"
	seq 300 | send -q "$q" -l
	receive -q "$q" -c 100 | cmp - <(seq 100) &&
		receive -q "$q" -c 200 -F '%s %d\n' | cmp - <(seq -f '%.0f false' 101 300)
}

@test "--count fetches no message beyond the last one" {
	await 10 fetches_no_extra
}

# bats test_tags=slow
@test "a stop that a stalled reader holds up names the reader" {
	send -q "$q" unread
	mkfifo fifo
	spawn reader bash -c 'exec <fifo; read -r -n 1; touch started; exec sleep 600'
	spawn receiver sh -c "exec receive -q $q >fifo"
	await 10 test -e started
	kill "$receiver_pid"
	expect_status 75 receiver
	grep -x 'receive: cannot finish the output: its reader did not take the remaining messages in time' receiver.err
	await_depth 10 1 "$q"
}

# The shell's read stops at the body's own newline, and leaves the delimiter in the pipe.
read_line() { # OPTION...
	receive -q "$q" -c 1 "$@" | { read -r line && echo "$line"; }
	return "${PIPESTATUS[0]}"
}

# bats test_tags=slow
@test "a message counts as read when only the delimiter is left in the pipe" {
	for word in one two three four; do echo "$word" | send -q "$q" -; done
	read -r line < <(receive -q "$q" -c 1)
	wait $!
	[ "$line" = one ]
	run -0 read_line
	[ "$output" = two ]
	run -0 read_line -F '%s\n'
	[ "$output" = three ]
	run -0 read_line -0
	[ "$output" = four ]
	[ "$(depth "$q")" = 0 ]
}

# bats test_tags=slow
@test "a message stays if a byte of its body is unread, or nothing of it was read" {
	printf 'one\n\n' | send -q "$q" -
	run ! read_line --raw
	run ! read_line
	await_depth 10 1 "$q"
	send -q "$q.empty" - </dev/null
	run ! bash -o pipefail -c 'receive -q "$1" -c 1 | until read -r -t 0; do :; done' - "$q.empty"
	await_depth 10 1 "$q.empty"
}
