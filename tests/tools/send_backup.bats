# SPDX-License-Identifier: MIT
# A sender that fails saves what it has read from a pipe, and says how to send it.

# Variables are assigned in broker.bash and by spawn, or expanded by an inner shell.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_backup_$BATS_TEST_NUMBER
	export XDG_STATE_HOME=$PWD/state HOME=$PWD/home
	saved="saved the undelivered input in '$PWD/state/rmq-tools/unsent-"
}

# The command reads the file "input" from a pipe that its writer has closed.
piped() { # COMMAND...
	exec 7< <(cat input)
	wait $!
	"$@" <&7
}

backup() { cat state/rmq-tools/unsent-*; }
has_no_backup() { [ -z "$(find state -type f 2>/dev/null)" ]; }
bodies() { receive -q "$1" --until-empty -F '%r %S:%s|'; } # QUEUE

# Follows the advice in $output.
restore() { # COMMAND...
	[[ $output =~ '; to send it, repeat the command without its pipe, and add: '([^$'\n']*) ]] || return
	eval '"$@"' "${BASH_REMATCH[1]}"
}

# The input is unroutable at first. Its backup must give the same messages as the input does.
restores_same() { # OPTION...
	local command=(send -e "$q" "$@")
	exchange declare "$q" fanout
	run -67 piped "${command[@]}"
	queue declare "$q"
	queue bind "$q" "$q"
	restore "${command[@]}"
	bodies "$q" >restored
	"${command[@]}" <input
	bodies "$q" | cmp - restored
	[ -s restored ]
	queue delete --force "$q"
}

# bats test_tags=core
@test "the lines that a full queue refuses are saved in a private file, and the advice sends them" {
	local command=(send -q "$q" -l --retry-time 0.1 -H token=secret)
	declare_queue "$q" '{"x-max-length": 10, "x-overflow": "reject-publish"}'
	seq 500 >input
	run -75 piped "${command[@]}"
	[[ ${lines[-2]} == "send: $saved$q-"* && $output != *secret* && $output != *unread* ]]
	[ "$(stat -c %a state/rmq-tools state/rmq-tools/*)" = $'700\n600' ]
	receive -q "$q" --until-empty >received
	queue delete --force "$q"
	restore "${command[@]}"
	receive -q "$q" --until-empty | sort -n - received | cmp - input
}

@test "the error advises a new run only if the backup lacks a part of the input" {
	local command=(send -q "$q" -l --retry-time 0.1 --window 5)
	declare_queue "$q" '{"x-max-length": 10, "x-overflow": "reject-publish"}'
	seq 500 >input
	run -75 piped "${command[@]}"
	[[ ${lines[0]} == *'; the rest of the input was not sent'* && $output == *"$saved"* ]]
	[[ $output != *--on-error* && $output != *'a new run'* ]]
	queue purge "$q"
	run -75 "${command[@]}" < <(seq 1000000)
	[[ ${lines[0]} == *'--reject-file FILE; a new run with the whole input, instead of the backup, repeats up to '* ]]
}

@test "the advice says to repair or remove a bad record first" {
	seq -f '{"payload":"%g"}' 10 | sed '4s/.*/oops/' >input
	run -65 piped send -J -q "$q"
	[[ $output =~ "; to send it, repair or remove its first record, and then repeat "[^\<]*'< '([^$'\n']*) ]]
	sed -i 1d "${BASH_REMATCH[1]}"
	send -J -q "$q" <"${BASH_REMATCH[1]}"
	[ "$(receive -q "$q" --until-empty | xargs)" = '1 2 3 5 6 7 8 9 10' ]
	run -65 piped send -J -r "$q.missing" -e '' --window 100
	[[ $output == *'; to send it, repair or remove each bad record in it, and then repeat the command'* ]]
	printf '1\nlong\n3\n' >input
	run -65 piped send -q "$q" -l --max-message 3
	[[ $output == *'repair or remove its first record'* ]]
}

@test "a run that needs no backup leaves no file" {
	seq 3 >input
	piped send -q "$q" -l
	piped send -q "$q" -
	piped emit-log -e amq.direct --type direct -l -r "$q"
	run -69 piped send -u amqp://127.0.0.1:1 --connect-timeout 0.1 -l
	run -67 piped send -e "$q" -l
	run -67 send -r "$q.missing" -l <input
	run -67 send -r "$q.missing" word
	run -67 piped send -r "$q.missing" -l --reject-file rejects
	: >input
	run -67 piped send -r "$q.missing" -
	[ ! -e state ]
}

@test "--reject-file /dev/null keeps nothing, and does not claim to" {
	seq 3 >input
	run -67 piped send -r "$q" -l --window 1 --reject-file /dev/null
	[ "${lines[1]}" = 'send: 3 records were read from standard input but not sent' ]
	[[ $output != */dev/null* && ! -e state ]]
}

@test "a sender in a worker's job makes no backup" {
	seq 2 | send -q "$q" -l
	for mode in --attempts=1 --batch=1; do
		run worker -q "$q" --max-jobs 1 --pass-url "$mode" -- sh -c 'seq 3 | send -r "$0" -l; echo "status $?"' "$q.missing"
		[[ $output == *'status 67'* && ! -e state ]]
	done
}

@test "lines come back unchanged, with a header row, empty lines, CR and no last newline" {
	printf '\357\273\277id;name\r\n1;a\r\n\n\n2;\377\0\nlast' >input
	restores_same -l
	restores_same -l --window 1
}

@test "records of -0 and -D come back unchanged" {
	printf 'a\nb\0\0c\n\0d' >input
	restores_same -0 --window 2
	printf '\357\273\277\357\273\277a\nb\r\n\r\nc\r\r\nd\n' >input
	restores_same -D '\r\n' --window 2
}

@test "envelopes come back unchanged, also from an array" {
	printf '\357\273\277[\r\n {\r\n  "routing_key": "a", "payload": "1"\r\n },\r\n' >input
	printf '{"routing_key":"b","payload":"2"},{"routing_key":"c","payload":"3"}]\n{"routing_key":"d","payload":""}' >>input
	restores_same -J
	restores_same -J --window 1
}

@test "messages of several lines, and lines with keys, come back unchanged" {
	printf 'orphan\n1 a\n b\n\n2 c\n3 d\n\n' >input
	restores_same -l --multiline '^\d'
	restores_same -l --multiline '^\d' --window 1
	printf 'a:1\n\nb:2:3\nc:\n' >input
	restores_same -K : --window 1
}

@test "one whole message comes back unchanged, also a compressed one" {
	seq 1000 | gzip >input
	restores_same -
	backup | cmp - input
}

@test "one whole message that is too long is saved if all of it was read" {
	mkfifo fifo
	spawn writer sh -c 'exec >fifo; printf too; touch written; until [ -e go ]; do sleep 0.1; done; echo " long"'
	spawn sender send -q "$q" -f fifo --max-message 3 --connect-timeout 60
	# A sender takes nothing out of a pipe until its declarations are answered, which is later than its login.
	await 60 eval '[ -e written ] && ! read -r -t 0 <fifo'
	kill -STOP "$sender_pid"
	await 10 is_stopped "$sender_pid"
	touch go
	await_end "$writer_pid"
	kill -CONT "$sender_pid"
	expect_status 65 sender
	[ "$(backup)" = 'too long' ]
}

@test "the sender says that it has dropped the beginning of a record that is too long" {
	local dropped='send: the bad record is not saved; dropped the * bytes of it read from standard input'
	for options in -l - '--spool spool --connect-timeout 60 -'; do
		# shellcheck disable=SC2086
		run -65 send -q "$q" --max-message 3 $options < <(yes | tr -d '\n')
		# shellcheck disable=SC2053
		[[ ${lines[1]} == $dropped ]]
		has_no_backup
	done
	echo long >input
	run -65 piped send -q "$q" --max-message 3 -l
	[[ $output != *dropped* && $(backup) == long ]]
}

@test "the lines of a decompressor come back, and the sender says that it has not read all" {
	seq 100000 | gzip >input.gz
	run -67 bash -c 'gzip -dc input.gz | send -r "$0" -l --window 1' "$q"
	[ "${lines[-3]}" = 'send: input remains unread in standard input, and is not in the backup' ]
	queue declare "$q"
	backup | cmp - <(seq "$(backup | wc -l)")
	restore send -r "$q" -l
	[ "$(depth "$q")" = "$(backup | wc -l)" ]
}

@test "the backup of a FIFO takes its place as the file" {
	run -67 send -r "$q" -l -f <(seq 3)
	[[ $output =~ "repeat the command with this in place of '/dev/fd/"[0-9]+"': "([^$'\n']*) ]]
	queue declare "$q"
	eval 'send -r "$q" -l -f' "${BASH_REMATCH[1]}"
	[ "$(receive -q "$q" --until-empty)" = "$(seq 3)" ]
}

@test "with --spool, a piped message is saved only if the spool does not take it" {
	echo alert >input
	piped send -u amqp://127.0.0.1:1 --connect-timeout 0.1 -q "$q" --spool waiting -
	has_no_backup
	run -67 piped send -r "$q" --spool spool --connect-timeout 60 -
	backup | cmp - input
	queue declare "$q"
	restore send -r "$q" --spool spool --connect-timeout 60 -
	receive -q "$q" -c 1 --raw | cmp - input
	run -67 piped send -r "$q.missing" --spool spool --connect-timeout 60 --on-error=skip --reject-file rejects -
	cmp rejects input
}

@test "a signal saves the lines that wait, but not the half line of a writer that it has ended too" {
	mkfifo fifo
	spawn writer sh -c 'exec >fifo; printf "1\n2\n3\nhal"; exec sleep 600'
	spawn sender send -q "$q" -l -f fifo --rate 0.001 --connect-timeout 60
	await 30 holds 1 "$q"
	kill "$writer_pid"
	await_end "$writer_pid"
	kill "$sender_pid"
	expect_status 143 sender
	[ "$(backup)" = $'2\n3' ]
}

@test "after a failed write the backup has only whole records, and the sender says so" {
	seq -f %0300g 10 >input
	run -67 piped bash -c 'ulimit -f 1; exec send -r "$0" -l' "$q"
	[ "${lines[-3]}" = 'send: cannot save the undelivered input in a backup: File too large' ]
	[[ ${lines[-2]} == "send: saved only a part of the undelivered input in '"* ]]
	backup | cmp - <(head -n 3 input)
	rm -r state
	run -67 piped bash -c 'ulimit -f 1; exec send -r "$0" -' "$q"
	[ "${lines[-1]}" = 'send: cannot save the undelivered input in a backup: File too large' ]
	has_no_backup
}

@test "a small backup may use a disk's reserve" {
	need_mounts
	seq 900 >input
	run -0 on_small_disk size=1m 'head -c 1000k /dev/zero >disk/full
		cat input | XDG_STATE_HOME=$PWD/disk send -r "$1" -l; cmp input disk/rmq-tools/*' "$q"
	[[ $output == *"saved the undelivered input in '$PWD/disk/rmq-tools/unsent-"* ]]
}

@test "a backup that its disk cannot hold moves to the next folder, with its earlier records" {
	need_mounts
	seq -f %-100g 300 >input
	run -0 on_small_disk size=8k 'cat input | XDG_STATE_HOME=$PWD/disk send -r "$1" -l; ls disk/rmq-tools >left' "$q"
	[[ $output == *"saved the undelivered input in '$HOME/.local/state/rmq-tools/unsent-"* && $output != *'cannot save'* ]]
	[ ! -s left ]
	queue declare "$q"
	restore send -r "$q" -l
	receive -q "$q" --until-empty | cmp - input
}

@test "a large backup leaves the last twentieth of a disk free, and goes to the next folder" {
	need_mounts
	head -c 2000k /dev/zero >input
	run -0 on_small_disk size=2m 'cat input | XDG_STATE_HOME=$PWD/disk send -r "$1" -; ls disk/rmq-tools >left' "$q"
	[ ! -s left ]
	cmp input home/.local/state/rmq-tools/unsent-*
}

@test "a backup in a temporary folder says so" {
	seq 3 >input
	run -67 piped env -u HOME -u XDG_STATE_HOME TMPDIR="$PWD" send -r "$q" -l
	[[ $output == *"in '$PWD/rmq-tools-unsent-$q-"*"' (in a temporary folder, so move it soon); to send it"* ]]
}
