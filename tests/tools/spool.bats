# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# --spool of the senders, and spool: what no broker takes now is kept on the disk, and sent later.

bats_require_minimum_version 1.5.0
load ../broker

closed=amqp://127.0.0.1:1

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=spool$BATS_TEST_NUMBER
	drop "$q"
}

# Keep a message as if no broker were there, without waiting for one.
keep() { # COMMAND...
	mkdir -p kept/new
	touch kept/new/0
	"$@" 2>kept.err || { cat kept.err && return 1; }
	rm kept/new/0
}

waiting() { find kept/new -type f | wc -l; }

# bats test_tags=slow
@test "without a broker the message waits on the disk, 0; flush sends it as it was" {
	run -0 work-publish -u "$closed" --spool kept -q "$q" -H n:int=5 --priority 3 --message-id m1 $'caf\xe9\n'
	[ "${#lines[@]}" -eq 1 ]
	[[ $output == "work-publish: saved the message in spool 'kept': cannot connect to 127.0.0.1:1: "* ]]
	run -0 spool status kept
	[[ $output == 'waiting 1, the oldest for '*' s' ]]
	run -0 spool flush kept
	[ "$output" = "" ]
	[ "$(waiting)" -eq 0 ]
	work-publish --spool kept --connect-timeout 60 -q "$q" -H n:int=5 --priority 3 --message-id m1 $'caf\xe9\n'
	receive -q "$q" --until-empty -F '%j\n' | sed 's/"delivery_tag":[0-9]*,//; s/"timestamp":[0-9]*//' >both
	[ "$(wc -l <both)" -eq 2 ]
	[ "$(uniq both | wc -l)" -eq 1 ]
}

# bats test_tags=core
@test "a broker that is there gets the message at once, unless others wait: then it goes behind them" {
	run -0 send --spool kept --connect-timeout 60 -q "$q" 1
	[ "$output" = "" ]
	[ "$(waiting)" -eq 0 ]
	keep send --spool kept -q "$q" 2
	run -0 send --spool kept -q "$q" 3
	[ "$output" = "send: saved the message in spool 'kept': it must not overtake earlier messages in the spool; it stays there until you run, with the same connection options: rmq spool flush $(pwd -P)/kept" ]
	echo 4 | send --spool kept -q "$q" -
	[ "$(depth "$q")" = 1 ]
	spool flush kept
	[ "$(get_pika "$q" 4 | tr -d '\n')" = 1234 ]
}

# bats test_tags=slow
@test "a message that comes slowly is waited for, with a broker and without" {
	(sleep 3.5 && echo late) | send --spool kept -q "$q" -
	[ "$(waiting)" -eq 0 ]
	[ "$(get_pika "$q")" = late ]
	(sleep 3.5 && echo later) | send -u amqp://127.0.0.1:1 --spool kept -q "$q" - 2>kept.err
	[ "$(waiting)" -eq 1 ]
	spool flush kept
	[ "$(get_pika "$q")" = later ]
}

# bats test_tags=core
@test "a queue and an exchange that are gone are declared again, as by the sender" {
	keep work-publish --spool kept -q "$q" --queue-type=quorum task
	keep emit_log_direct --spool kept -e "$q-logs" --durable --arg alternate-exchange=amq.match error x
	keep send --spool kept -q "$q" hello
	run -1 spool flush kept
	[[ $output == 'spool flush: moved message '*'/failed: no queue takes it: NO_ROUTE; fix the cause, then use spool retry and spool flush' ]]
	await_depth 10 2 "$q"
	run -78 queue declare --queue-type=classic "$q"
	emit_log_direct -e "$q-logs" --declare=strict --durable --arg alternate-exchange=amq.match error x
	peer drop-exchange "$q-logs"
}

# bats test_tags=slow
@test "a message that the broker does not confirm waits too, and what it does not take" {
	spawn_proxy --silence 60.80
	run -0 send --spool kept -u "$through$vhost" -q "$q" x
	[[ $output == "send: saved the message in spool 'kept': cannot confirm delivery to queue '$q': not confirmed within 3 s; it stays "* ]]
	rm -r kept
	queue declare --max-length 1 --overflow reject-publish "$q-full"
	await 60 eval '! send --retry-time 0 -q "$q-full" x 2>/dev/null && [ "$(depth "$q-full")" -gt 0 ]'
	run -0 send --spool kept -q "$q-full" last
	[[ $output == "send: saved the message in spool 'kept': cannot confirm delivery to queue '$q-full': "*' a queue is full, '* ]]
	keep send --spool kept -q "$q" other
	run -75 spool flush -W 3 kept
	[ "$output" = "spool flush: the broker rejected 1 message, kept for the next flush: a queue is full, or its node is down" ]
	[ "$(get_pika "$q" 2)" = $'x\nother' ]
	queue purge "$q-full"
	run -0 spool flush kept
	[ "$(get_pika "$q-full")" = last ]
}

@test "-f FILE is one message, which is sent or saved like that of standard input" {
	printf 'two\nlines\0\n' >body
	run -0 send --spool kept --connect-timeout 60 -q "$q" -f body
	[ -z "$output" ]
	[ "$(waiting)" -eq 0 ]
	run -0 send -u "$closed" --connect-timeout 1ms --spool kept -q "$q" -f body
	[[ $output == "send: saved the message in spool 'kept': cannot connect to "* ]]
	run -0 work-publish --spool kept -q "$q" -f body
	[ "$(waiting)" -eq 2 ]
	spool flush kept
	cmp <(cat body body body) <(receive -q "$q" --until-empty --raw)
}

@test "-f FILE is not saved if it is missing, too long, split or followed" {
	echo long >body
	run -66 send --spool kept -q "$q" -f missing
	run -65 send --spool kept -q "$q" -f body --max-message 2
	for option in -l -J --follow; do
		run -64 send --spool kept -q "$q" -f body "$option"
		[[ $output == 'send: --spool needs a single message'* ]]
	done
	[ "$(waiting)" -eq 0 ]
}

@test "what would fail later too is no matter for a spool" {
	run -64 send --spool kept -l </dev/null
	[ "$output" = "send: --spool needs a single message, given as operands, as - for standard input or as -f FILE; for lines, use --keep-trying instead, or append them to a file and use -l --follow -f FILE --checkpoint STATE; 'rmq help logging' shows other ways (see send --help)" ]
	run -65 send --spool kept --max-message 2 -q "$q" long
	run -67 send --spool kept --connect-timeout 60 -r "$q-nobody" x
	[[ $output == "send: cannot deliver to queue '$q-nobody': there is no such queue"* ]]
	peer exchange "$q-fanout" fanout
	run -78 emit_log_direct --spool kept --connect-timeout 60 -e "$q-fanout" error x
	run -77 send --spool kept --connect-timeout 60 -u "${AMQP_URL/\/\/*@/\/\/nobody:wrong@}" -q "$q" x
	[ "$(waiting)" -eq 0 ]
	touch file
	run -73 send --spool file -q "$q" x
	[ "$output" = "send: cannot use spool 'file': Not a directory" ]
}

# bats test_tags=slow
@test "a full disk is told, with the reason why there was a need for it" {
	need_mounts
	run -69 on_small_disk size=64k 'mkdir disk/kept; dd if=/dev/zero of=disk/rest bs=1k 2>/dev/null
		send -u amqp://127.0.0.1:1 --spool disk/kept x'
	[[ $output == "send: cannot keep the message in spool 'disk/kept': No space left on device; cannot connect to "* ]]
}

# bats test_tags=slow
@test "what is delivered and cannot be removed is told: it would be delivered each time" {
	need_mounts
	queue declare "$q"
	export q
	run -74 on_small_disk size=64k 'send -u amqp://127.0.0.1:1 --spool disk/kept -q "$q" x 2>/dev/null
		mount --options-mode ignore -o remount,ro disk
		spool flush disk/kept'
	[[ $output == "spool flush: cannot remove delivered message "*": Read-only file system" ]]
	[ "$(depth "$q")" = 1 ]
}

@test "files that are not whole are set aside with the reason, and the others go on" {
	for word in cut changed short foreign odd good; do keep send --spool kept -q "$q" "$word"; done
	of() { grep -l "\"$1\"" kept/new/*; }
	truncate -s -5 "$(of cut)"
	sed -i s/changed/changes/ "$(of changed)"
	: >"$(of short)"
	end() { /usr/bin/python3 -c '
import sys
text, crc = sys.stdin.buffer.read(), 0xffffffff
for byte in text:
    crc ^= byte
    for _ in range(8):
        crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
sys.stdout.buffer.write(text + b"END %08x\n" % (crc ^ 0xffffffff))'; }
	echo '{}' | end >"$(of foreign)"
	printf '%s\n' '{"routing_key":"x","payload":"odd"}' '{"route":"somewhere"}' | end >"$(of odd)"
	mkdir kept/new/folder
	run -74 spool flush kept
	[[ $output == *"spool flush: cannot read message folder: Is a directory"* ]]
	[[ $output == *"to kept/bad: the end of the file is missing; spool drop deletes it"* ]]
	rmdir kept/new/folder
	[ "$(get_pika "$q")" = good ]
	[ "$(depth "$q")" -eq 0 ]
	run -1 spool status kept
	[ "${lines[0]}" = "waiting 0" ]
	[ "${#lines[@]}" -eq 6 ]
	[ "$(grep -c '^bad .* the end of the file is missing$' <<<"$output")" -eq 2 ]
	[[ $output == *' the file was changed: its checksum is wrong'* ]]
	[[ $output == *' the file does not have three lines'* ]]
	[[ $output == *" unknown value 'somewhere'"* ]]
}

# bats test_tags=slow
@test "a message that a broker refuses does not stop the others; retry and drop" {
	keep send --spool kept -r "$q-nobody" 1
	keep send --spool kept -e "$q-nowhere" -r x 2
	peer exchange "$q-fanout" fanout
	keep emit_log_direct --spool kept -e "$q-fanout" error 3
	keep send --spool kept -q "$q" 4
	run -1 spool flush kept
	[ "${#lines[@]}" -eq 3 ]
	[[ $output == *'spool flush: moved message '*': no queue takes it: NO_ROUTE'* ]]
	[[ $output == *'spool flush: moved message '*": cannot find exchange '$q-nowhere': NOT_FOUND"* ]]
	[[ $output == *'spool flush: moved message '*": cannot declare exchange '$q-fanout' as direct: it exists with type fanout"* ]]
	[ "$(get_pika "$q")" = 4 ]
	[ "$(depth "$q")" -eq 0 ]
	run -1 spool status kept
	[ "${#lines[@]}" -eq 4 ]
	read -r _ id _ <<<"${lines[1]}"
	queue declare "$q-nobody"
	run -0 spool retry kept "$id"
	run -0 spool flush kept
	[ "$(get_pika "$q-nobody")" = 1 ]
	run -0 spool retry kept
	run -1 spool flush kept
	run -1 spool status kept
	for line in "${lines[@]:1}"; do
		read -r _ id _ <<<"$line"
		run -0 spool drop kept "$id"
	done
	run -66 spool drop kept "$id"
	[ "$output" = "spool drop: cannot drop message $id: no message has this ID (see spool status)" ]
	run -66 spool retry kept "$id"
	[ "$output" = "spool retry: cannot retry message $id: no failed message has this ID (see spool status)" ]
	run -0 spool status kept
	[ "$output" = "waiting 0" ]
	[ "$(find kept -type f)" = "" ]
}

# bats test_tags=timing
@test "without a broker all of them wait on; wrong credentials are nobody's fault but the caller's" {
	keep send --spool kept -q "$q" 1
	run -69 spool flush --connect-timeout 100ms -u "$closed" kept
	[[ $output == "spool flush: cannot connect to 127.0.0.1:1: "*"; 1 message left in the spool" ]]
	keep send --spool kept -q "$q" 2
	run -77 spool flush -u "${AMQP_URL/\/\/*@/\/\/nobody:wrong@}" kept
	[[ $output == "spool flush: cannot log in "*"; 2 messages left in the spool" ]]
	spawn_proxy --silence 60.80
	run -75 spool flush -W 1 -u "$through$vhost" kept
	[ "$output" = "spool flush: the broker confirmed nothing for 1 s; 2 messages left in the spool" ]
}

# A sender whose messages are all nacked reconnects by itself now and then, so one close can miss it.
is_interrupted() {
	"$broker" ctl close_all_connections --vhost "${VHOST:-/}" bye
	grep -q 'reconnected after' flush.err
}

@test "what came back stays known when the connection is lost with another message unconfirmed" {
	need_control ctl
	queue declare --max-length 1 --overflow reject-publish "$q"
	send -q "$q" first
	run -0 keep send --spool kept -r "$q" a
	run -0 keep send --spool kept -r nobody b
	spawn flush spool flush -v -W 10m kept
	await_log 'connected to' flush.err
	sleep 0.5 # both are sent, one comes back
	await 120 is_interrupted
	queue purge "$q"
	expect_status 1 flush 30
	run -1 spool status kept
	[[ ${lines[0]} == "waiting 0" && ${lines[1]} == failed*"no queue takes it"* ]]
}

@test "one flush at a time: another one leaves it to the first, and ends with 0" {
	keep send --spool kept -q "$q" 1
	spawn_proxy --silence 60.80
	spawn first spool flush -u "$through$vhost" kept
	await 10 eval 'queue stat "$q" >/dev/null 2>&1' # the flush declares it
	await_depth 10 1 "$q"
	run -0 spool flush -v kept
	[ "$output" = "spool flush: another process is already flushing spool 'kept'" ]
	kill -TERM "$first_pid"
	signal_again TERM "$first_pid"
	await_end "$first_pid"
	[ "$(waiting)" -eq 1 ]
}

@test "others that were kept while a message was read go before it" {
	mkfifo in
	# shellcheck disable=SC2016
	spawn late sh -c 'exec send --spool kept --connect-timeout 60 -q "$1" - <in' sh "$q"
	exec 5>in
	await 5 test -d kept/new
	run -0 keep send --spool kept -q "$q" first
	echo second >&5
	exec 5>&-
	expect_status 0 late
	[ "$(waiting)" -eq 2 ]
	run -0 spool flush kept
	[ "$(receive -q "$q" -c 2)" = $'first\nsecond' ]
}

@test "what a sender left half written is no message, and is removed after a day" {
	mkdir -p kept/new
	touch kept/new/.today.1.rmq-tools
	touch -d '2 days ago' kept/new/.old.2.rmq-tools
	run -0 spool flush kept
	[ "$(ls -A kept/new)" = .today.1.rmq-tools ]
}

@test "wrong commands and operands" {
	run -64 spool
	[ "$output" = "spool: needs a command before all options: flush, status, retry or drop (see spool --help)" ]
	run -64 spool dig kept
	[ "$output" = "spool: there is no command 'dig': use flush, status, retry or drop (see spool --help)" ]
	run -64 spool flush
	[[ $output == "spool flush: needs the spool's directory (see "* ]]
	run -64 spool drop kept
	[[ $output == "spool drop: needs the spool's directory and a message ID (see "* ]]
	run -64 spool status kept x
	[[ $output == "spool status: unexpected operand 'x' (see "* ]]
	run -66 spool status kept
	[ "$output" = "spool status: cannot open spool 'kept': No such file or directory" ]
	mkdir kept
	run -64 spool drop kept ../x
	[[ $output == "spool drop: '../x' is not a message ID as spool status prints them (see "* ]]
}

@test "every command warns of a directory of other files, and leaves it alone" {
	mkdir -p other volume/lost+found
	echo text >other/notes
	[ "$(spool status other 2>status.err)" = 'waiting 0' ]
	grep -q 'is not a spool' status.err
	run -0 spool retry other
	[[ $output == *'is not a spool'* ]]
	run -66 spool retry other notes
	run -66 spool drop other notes
	run -0 spool flush other
	[ "$output" = "spool flush: warning: 'other' is not a spool; name the directory of --spool" ]
	[ "$(ls other)" = notes ]
	run -0 spool flush volume
	[ -z "$output" ]
	mv other/notes volume
	run -0 spool flush volume
	[ -z "$output" ]
}

# Some stray file should be listed before the spool's folders, whether the file system orders by age, name or hash.
@test "flush sends from a spool that also has stray files" {
	mkdir kept
	touch kept/a-stray
	keep send --spool kept -q "$q" saved
	touch kept/stray{1..2000}
	run -0 spool flush kept
	[ -z "$output" ]
	[ "$(get_pika "$q")" = saved ]
}
