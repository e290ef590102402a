#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Command lines that worked in d2c89ad and that 0.3.0 refused or read differently.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=restored_$BATS_TEST_NUMBER
}

# The shell's read stops at the body's own newline, and leaves the delimiter in the pipe.
read_line() { # OPTION...
	receive -q "$q" -c 1 "$@" | { read -r line && echo "$line"; }
	return "${PIPESTATUS[0]}"
}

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

@test "a message stays if a byte of its body is unread, or nothing of it was read" {
	printf 'one\n\n' | send -q "$q" -
	run ! read_line --raw
	run ! read_line
	await_depth 10 1 "$q"
	send -q "$q.empty" - </dev/null
	run ! bash -o pipefail -c 'receive -q "$1" -c 1 | until read -r -t 0; do :; done' - "$q.empty"
	await_depth 10 1 "$q.empty"
}

@test "--delay with --declare=none creates the delay queues, but not the destination" {
	run -67 send -q "$q" --delay 1 --declare=none x
	queue declare "$q"
	send -q "$q" --delay 1 --declare=none x
	[ "$(receive -q "$q" -c 1 -W 60)" = x ]
}

@test "a name with a carriage return or a BOM is used, with a warning" {
	run -0 queue declare "$q"$'\r'
	[ "$output" = "queue declare: warning: '$q' is followed by a carriage return or newline, which the broker removes, so '$q' is used; check for Windows line endings" ]
	queue bind "$q" amq.topic '#'
	emit_log_topic -e amq.topic $'key\r' x
	[ "$(receive -q "$q" -c 1 -F %r.)" = $'key\r.' ]
	# 3.13 crashes on a missing queue of such a name.
	[[ $(peer version) != 3.13.* ]] || declare_queue $'\xef\xbb\xbf'"$q"
	run -0 send -q $'\xef\xbb\xbf'"$q" x
	[[ $output == *'starts with a byte order mark (BOM), which counts as part of the name' ]]
}

@test "a virtual host may have a bare @ if the host exists" {
	run ! send -u 'amqp://u:p@127.0.0.1/a@b:c' --port 1 --connect-timeout 100ms x
	[ "$status" -eq 69 ]
	# A label of over 63 bytes fails to resolve without a query.
	run -64 send -u "amqp://u:p@Secret$(printf %064d 0)/c@host:5672" x
	[[ $output == *'not clear where the password ends'* && $output != *Secret* ]]
}
