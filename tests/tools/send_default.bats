# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Senders without a message, and emit-log with a tag but no severity.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_default_$BATS_TEST_NUMBER
}


bind_to() { # TYPE KEY [ARGUMENTS]
	queue declare "$q"
	peer exchange "$1_logs" "$1"
	peer bind "$q" "$1_logs" "${@:2}"
}

@test "a key without words sends the default text silently" {
	bind_to topic kern.critical
	bind_to direct error
	bind_to headers '' '{"format": "pdf"}'
	{ emit_log_topic kern.critical && emit_log_direct error && emit_log_headers format=pdf; } </dev/null 2>err
	[ ! -s err ]
	run -0 receive -q "$q" -c 3 -W 30 -F '%r:%s\n'
	[ "$output" = $'kern.critical:Hello World!\nerror:Hello World!\n:Hello World!' ]
}

@test "unread standard input is a usage error that names two ways to read it" {
	local nothing='nothing to send: standard input is read only on request; end the command with -'
	local or_lines='for one message, or use the option -l for one per line'
	run -64 send -q "$q" < <(echo hi)
	[ "$output" = "send: $nothing $or_lines (see send --help)" ]
	run ! depth "$q"
	run -64 work-publish <<<hi
	[[ $output == *"$nothing $or_lines"* ]]
	run -64 emit_log_topic a.b <<<hi
	[[ $output == *"$nothing $or_lines"* ]]
	run -64 rpc-call <<<hi
	[[ $output == *"$nothing, or use -f FILE (see"* ]]
}

@test "a sender in a read loop leaves the loop's input alone" {
	printf 'a\nb\n' >input
	while read -r line; do
		run -64 send
		send -q "$q" "$line"
	done <input
	[ "$(get_pika "$q" 2)" = $'a\nb' ]
}

@test "a tag without a severity is sent, and a word taken as the key is reported" {
	bind_to topic '#'
	run -0 emit_log_topic -t backup Disk full
	[ "$output" = "emit_log_topic: warning: 'Disk' is the routing key, not a part of the message; with -p SEVERITY all operands are the message" ]
	run -0 emit_log_topic -t backup cron.error Disk full
	[ -z "$output" ]
	run -0 receive -q "$q" -c 2 -W 30 -F '%r %{app-id} %{severity} %s\n'
	[ "$output" = $'Disk backup notice full\ncron.error backup error Disk full' ]
}

@test "a name in advice is quoted for the shell" {
	run -64 receive 'a;b'
	[[ $output == *"use -q 'a;b' (see "* ]]
	run -64 receive amqp://app:secret@127.0.0.1:1
	[ "$output" = "receive: takes no operands: for a broker's URL use -u (see receive --help)" ]
	run -64 worker --setup 'a;b'
	[[ $output == *"use -q 'a;b' (see "* ]]
	run -64 fleet pause 'a;b'
	[[ $output == *"goes first: 'a;b' pause (see "* ]]
}

@test "the advice for unread input ends the headers once" {
	run -64 emit_log_headers a=b <<<hi
	[[ $output == *'end the command with -- - for one message'* ]]
	run -64 emit_log_headers a=b -- <<<hi
	[[ $output == *'end the command with - for one message'* ]]
}

@test "the suggested input works with --spool and --checkpoint" {
	run -64 emit_log_topic --spool kept backup.error <<<hi
	[[ $output == *'end the command with - (see '* ]]
	emit_log_topic --spool kept backup.error - <<<hi
	for sender in send work-publish; do
		run -64 $sender -q "$q" --spool kept <<<hi
		[[ $output == *'end the command with - (see '* ]]
		run -64 $sender -q "$q" --checkpoint state <<<hi
		[[ $output == "$sender: --checkpoint needs --file"* ]]
	done
}

@test "--follow and --pace name the input that they need" {
	for option in --follow --pace=2; do
		run -64 send -q "$q" $option <<<hi
		[[ $output == "send: ${option%=*} needs "* ]]
	done
}
