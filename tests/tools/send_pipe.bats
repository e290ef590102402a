# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Senders leave a pipe unread until they can send, and account for what they have read.

# Variables are assigned in broker.bash and by spawn, or expanded by an inner shell.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_pipe_$BATS_TEST_NUMBER
	down=(-u amqp://127.0.0.1:1 --connect-timeout 0.2)
}

# The command reads the file "input" from a pipe that its writer has closed. What it leaves goes to the file "rest".
piped() { # COMMAND...
	local status=0
	exec 7< <(cat input)
	wait $!
	"$@" <&7 || status=$?
	cat <&7 >rest
	return "$status"
}

@test "receive | send to a broker that is down leaves every message in its queue" {
	fill "$q" 1000
	run -69 bash -c 'receive -q "$0" --until-empty -J | send -J "$@"' "$q" "${down[@]}"
	await_depth 30 1000 "$q"
}

# bats test_tags=slow
@test "no sender takes from a pipe without a broker or a destination" {
	seq 3 >input
	while read -r expected line; do
		# shellcheck disable=SC2086 # a command line
		run "-$expected" piped $line
		[ "${#lines[@]}" = 1 ]
		cmp input rest
		[ ! -s rejects ]
	done <<-END
		69 send ${down[*]} -l --reject-file rejects
		69 send ${down[*]} --reject-file rejects -
		69 work-publish ${down[*]} -l
		69 emit-log ${down[*]} -0
		69 rpc-call ${down[*]} -
		67 send -e $q -l
		67 send -e $q -
		67 send -r $q --delay 1 -l
		67 rpc-call -q $q -
	END
}

# bats test_tags=slow
@test "empty input keeps its status, and --spool reads without a broker" {
	: >input
	run -69 piped send "${down[@]}" -l
	run -67 piped send -e "$q" -l
	run -0 piped send -q "$q" -l
	[ -z "$output" ]
	run -0 piped send -q "$q" -
	[ "$(depth "$q")" = 1 ]
	run -0 send "${down[@]}" -q "$q.spooled" --spool spool - < <(seq 30000)
	spool flush spool
	[ "$(get_pika "$q.spooled")" = "$(seq 30000)" ]
}

# bats test_tags=slow
@test "a single message from a pipe needs no more round trips than an operand, and is consumed" {
	export XDG_CACHE_HOME=$PWD/cache
	declare_queue "$q"
	printf x >input
	spawn_turns
	for turns in 1:4 2:2; do
		run -0 piped send --eager -u "$url" -q "$q" -
		[ -z "$output" ]
		[ ! -s rest ]
		[ "$(grep -c "^${turns%:*} " turns.out)" = "${turns#*:}" ]
	done
	[ "$(get_pika "$q" 2)" = $'x\nx' ]
}

# The pipe is closed before the sender starts, so the sender looks at all of it before it has a connection.
# bats test_tags=core
@test "a single message from an enlarged pipe arrives whole" {
	[ "$(uname)" = Linux ] || skip "only Linux can enlarge a pipe"
	for size in 100000 300000; do
		seq 99999 | head -c "$size" >input
		run python3 -c 'if True:
			import fcntl, os, sys
			reader, writer = os.pipe()
			try:
				fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, os.path.getsize("input"))
			except PermissionError:
				sys.exit(2)
			os.write(writer, open("input", "rb").read())
			os.close(writer)
			os.dup2(reader, 0)
			os.execvp(sys.argv[1], sys.argv[1:])' send -q "$q" -
		[ "$status" != 2 ] || skip "this user may not enlarge a pipe"
		[ "$status" = 0 ]
		receive -q "$q" --until-empty --raw | cmp - input
	done
}

@test "records behind a bad one are counted, and the reject file gets them" {
	printf '1\nlong\n\n4\n5' >input
	run -65 piped send -q "$q" -l --max-message 3 --reject-file rejects
	[ "${lines[1]}" = "send: 4 records were read from standard input but not sent; saved in 'rejects'" ]
	[ "$(cat rejects)" = $'long\n\n4\n5' ]
	AMQP_WORKER_BROKER=any run -65 piped send -q "$q" -l --max-message 3
	[[ ${lines[1]} == "send: 3 records "*"; use --reject-file to keep such records; dropped 1 byte of an incomplete record" ]]
	run -65 piped send -q "$q" -l --max-message 3 --reject-file /dev/full
	[ "${lines[1]}" = "send: cannot write reject file '/dev/full': No space left on device" ]
	[[ ${lines[2]} == *"but not sent" ]]
}

# bats test_tags=slow
@test "unroutable envelopes are in the reject file or still in their queue" {
	fill "$q" 3000
	run -67 bash -c 'receive -q "$0" --until-empty -J | send -J -e amq.direct --window 10 --reject-file rejects' "$q"
	send -J --restore -f rejects
	await 30 holds 3000 "$q"
	receive -q "$q" --until-empty | sort -nu | cmp - <(seq 3000)
}

# bats test_tags=slow
@test "a file is resumed, so its unsent records stay out of the reject file" {
	seq 100 >input
	run -67 send -r "$q" -l --window 10 --reject-file rejects <input
	[ "${#lines[@]}" = 2 ]
	[ ! -s rejects ]
	run -67 piped send -r "$q" -l --window 10 --reject-file rejects
	cmp input rejects
	run -67 piped send -r "$q" --reject-file whole -
	cmp input whole
}

# bats test_tags=slow
@test "after a timeout the reject file has the unconfirmed records, and no confirmed one" {
	declare_queue "$q.full" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	send -q "$q.full" x
	declare_queue "$q"
	printf '{"exchange":"","routing_key":"%s","payload":"x"}\n' "$q.full" "$q" "$q.full" "$q" >input
	run -75 piped send -J -W 5 --reject-file rejects
	[[ ${lines[1]} == "send: 2 records were read "*" (2 unconfirmed may have arrived); saved in 'rejects'" ]]
	grep full input | cmp - rejects
}

# With a window of two, the last record is sent only after the confirm of the second.
# bats test_tags=core
@test "after a second signal the reject file has the unconfirmed records, and no confirmed one" {
	declare_queue "$q.full" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	send -q "$q.full" x
	for name in "$q" "$q.last"; do declare_queue "$name"; done
	queue bind "$q.full" amq.topic "$q.full.#"
	queue bind "$q" amq.topic "$q"
	queue bind "$q.last" amq.topic "$q.full.last"
	mkfifo fifo
	exec 7<>fifo
	printf '%s:x\n' "$q.full" "$q" "$q.full.last" | tee input >&7
	spawn sender send -e amq.topic -K : -f fifo --window 2 --reject-file rejects
	await 30 holds 1 "$q.last"
	kill -TERM "$sender_pid"
	signal_again TERM "$sender_pid"
	expect_status 75 sender
	grep full input | cmp - rejects
}

# bats test_tags=slow
@test "after a lost connection or a signal every record is in the queue or the reject file" {
	seq 1000 >input
	mkfifo fifo
	exec 7<>fifo
	spawn_proxy --idle 600
	for victim in sender_pid proxy_pid; do
		cat input >&7
		spawn sender send -u "$through$vhost" -q "$q" -l -f fifo --rate 5 --retry-time 1 --reject-file "$victim"
		await 30 holds 1 "$q"
		kill "${!victim}"
		await_end "$sender_pid"
		grep "^send: $(wc -l <"$victim") records were read from fifo but not sent" sender.err
		receive -q "$q" --until-empty | sort -nu - "$victim" | cmp - input
	done
}

# bats test_tags=slow
@test "a slow writer does not use up the time limit of rpc-call" {
	spawn server worker -q "$q" --reply -- cat
	await_consumers 30 1 "$q"
	run -0 rpc-call -q "$q" -W 5 - < <(printf a; sleep 6; printf b)
	[ "$output" = ab ]
}

@test "as process 1, a program ends on a signal while it waits for a FIFO" {
	local row name inner namespace=(--pid --fork --kill-child)
	[ "$(id -u)" -eq 0 ] || namespace+=(--map-root-user)
	unshare "${namespace[@]}" true || skip "no namespaces here"
	mkfifo -m 600 unopened
	for row in 'TERM send -q x -f' 'INT receive -q x --password-file' 'HUP queue stat x --password-file'; do
		name=${row%% *}
		# shellcheck disable=SC2086 # a command and its options
		spawn first unshare "${namespace[@]}" ${row#* } unopened
		await 10 pgrep -P "$first_pid"
		inner=$(pgrep -P "$first_pid")
		await 10 waits_for_signal "$inner"
		kill "-$name" "$inner"
		expect_status $((128 + $(kill -l "$name"))) first
	done
}
