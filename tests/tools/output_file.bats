#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Output that other processes write to as well, that an earlier run has left incomplete, or that names a descriptor.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd -P "$BATS_TEST_TMPDIR" || return
	export queue=output_file_$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

long_lines() { for ((i = 1; i <= $1; i++)); do printf '%017000d\n' $i; done; } # COUNT

@test "two receivers that share a file keep their large records whole" {
	queue declare "$queue"
	spawn a receive -q "$queue" -c 500 -F '<%s>\n' -o log
	spawn b receive -q "$queue" -c 500 -F '<%s>\n' -o log
	await_consumers 10 2 "$queue"
	long_lines 1000 | tee sent | send -q "$queue" -l
	expect_status 0 a
	expect_status 0 b
	sort log | cmp - <(sed 's/.*/<&>/' sent)
}

@test "no write to a regular file ends inside a record, in any format" {
	strace -qq -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
	long_lines 3 | send -q "$queue" -l -H "large=$(long_lines 1)"
	for format in '%s\n' '%r %s %s\n' '%j\n' '%j %h %j\n' '%{large} %s\n' '%y\n'; do
		rm -f log
		ASAN_OPTIONS=detect_leaks=0 strace -qq -y -s 0 -o calls -e trace=prctl,write,writev -e inject=prctl:retval=0 \
			receive -q "$queue" --peek -F "$format" -o log
		[ "$(wc -l <log)" = 3 ]
		awk '{ print end += length + 1 }' log >ends
		awk '/\/log>/ { print end += $NF }' calls >writes
		[ -s writes ]
		run -1 grep -vxFf ends writes
	done
}

# Receives the message "whole" into a file that holds BEFORE.
appends() { # BEFORE AFTER OPTION...
	printf %b "$1" >log
	put whole
	receive -q "$queue" -c 1 -o log "${@:3}"
	cmp log <(printf %b "$2")
}

@test "-o ends an incomplete record if records end with a newline or NUL" {
	appends 'a\0wh' 'a\0wh\0whole\0' -0
	appends 'a\0wh' 'a\0wh\0whole\0' -F '%s\0'
	appends 'a\nwh' 'a\nwh\nwhole\n' -F '%s\n'
	appends 'a\n\0wh\n' 'a\n\0wh\n\0whole\n\0' -F '%s\n' -0
}

@test "-o adds nothing after a complete record, or for another format" {
	appends 'a\0' 'a\0whole\0' -0
	appends 'a\n' 'a\nwhole\n' -F '%s\n'
	appends wh whwhole --raw
	appends wh 'whwhole;' -D ';'
	appends wh 'wh\nwhole' -F '\n%s'
}

@test "-o does not take a BOM alone for an incomplete record" {
	appends '\xef\xbb\xbf' '\xef\xbb\xbfwhole\n'
	appends '\xef\xbb\xbfwh' '\xef\xbb\xbfwh\nwhole\n'
	appends who 'who\nwhole\n'
}

@test "send -J gets past an incomplete envelope with --on-error=skip" {
	put one two three
	receive -q "$queue" --peek -J >envelopes
	second=$(sed -n 2p envelopes)
	for length in 1 5 "$(expr "$second" : '[^:]*:')" $((${#second} - 1)); do
		{ head -n 1 envelopes && printf %s "${second:0:length}"; } >log
		receive -q "$queue" --peek -J -o log
		run -65 send -J -q "$queue.copy" -f log --on-error=skip --reject-file "bad$length"
		[ "$(receive -q "$queue.copy" --until-empty | xargs)" = 'one one two three' ]
		[ "$(<"bad$length")" = "${second:0:length}" ]
	done
}

@test "-o with the name of a descriptor shares its offset" {
	for name in /dev/stdout /dev/stderr /dev/fd/1 /dev/fd/7 /proc/self/fd/1; do
		put one two
		{ echo begin && receive -q "$queue" -c 2 -o $name && echo end; } >log 2>&1 7>&1
		[ "$(xargs <log)" = 'begin one two end' ]
	done
}

# Requires that what the shell writes after a command follows the command's own output.
precedes() { # PATTERN COMMAND...
	{ "${@:2}" 2>/dev/null || true; echo end; } >log
	# shellcheck disable=SC2053 # a pattern
	[[ $(<log) == $1$'\nend' ]]
}

@test "job logs, reject files, reports and archives share the offset of a named descriptor" {
	put one two
	precedes 'Seq*true*' worker -q "$queue" -c 1 --joblog /dev/stdout true
	precedes '{"exchange"*"two"*}' move --discard=/dev/stdout "$queue"
	precedes rejected send -l -e amq.direct -r nowhere --on-error skip --reject-file /dev/stdout <<<rejected
	precedes '<?xml*>' expect -q "$queue" -W 0.1 --junit /dev/stdout
	precedes '{"confirmed": 1*}' send -q "$queue" --report /dev/stdout one
}

@test "-o /dev/stdout writes to a socket, as under systemd" {
	put one
	run -0 /usr/bin/python3 -c 'import socket, subprocess, sys
ours, theirs = socket.socketpair()
subprocess.run(sys.argv[1:], stdout=theirs, check=True)
print(ours.recv(100).decode())' receive -q "$queue" -c 1 -o /dev/stdout
	[ "$output" = one ]
}

@test "a descriptor that is open for reading keeps its offset and its contents" {
	echo old >log
	put one two
	{ receive -q "$queue" -c 1 -o /dev/fd/7 && xargs <&7; } 7<>log >got
	[ "$(<got)" = 'old one' ]
	receive -q "$queue" -c 1 -o /dev/stdout 1<>log
	[ "$(xargs <log)" = 'old one two' ]
}

@test "a job log on a descriptor has no hole after a truncation" {
	put one two
	worker -q "$queue" -c 2 --joblog /dev/fd/7 sh -c ': >log' 7>log
	[ "$(cut -f 1 log | tr '\0' @ | xargs)" = 'Seq 2' ]
}

@test "a terminal that has hung up is no broken pipe, but a closed socket is" {
	hung_up='import os, socket, subprocess, sys
ours, theirs = os.openpty() if sys.argv[1] == "terminal" else (s.detach() for s in socket.socketpair())
os.close(ours)
sys.exit(subprocess.call(sys.argv[3:], **{sys.argv[2]: theirs}))'
	job=(worker -q "$queue" --attempts 1 -c 2 sh -c 'exit 141')
	put one two
	for stream in stdout stderr; do
		run /usr/bin/python3 -c "$hung_up" terminal $stream "${job[@]}"
		[[ $output != *reader* ]]
		# The jobs inherit only standard output, so only its hangup spares their attempts.
		if [ $stream = stdout ]; then
			[ "$status" -eq 74 ]
			await_depth 10 2 "$queue"
		else
			[ "$status" -eq 1 ]
			await_depth 10 2 "$queue.dead"
		fi
	done
	put one
	run -74 /usr/bin/python3 -c "$hung_up" socket stdout "${job[@]}"
	await_depth 10 1 "$queue"
}

@test "-F prints a path into the body, and warns if no message had it" {
	put '{"temp": 21, "at": {"room": 3}}' 'not JSON'
	run -0 --separate-stderr receive -q "$queue" --peek -F '%{.temp} %{.at};'
	[ "$output$stderr" = '21 {"room":3}; ;' ]
	run -0 receive -q "$queue" --peek -F '%{.tmep}'
	[ "$output" = "receive: warning: no message had the field '.tmep'; did you mean '.temp'?" ]
	send -q "$queue" -H .tmep=header text
	run -0 --separate-stderr receive -q "$queue" --until-empty -F '%{.tmep}'
	[ "$output" = header ]
}

@test "-F warns of an invalid path, unless a header has that name" {
	put '{"items": [{"id": 1}]}'
	run -0 receive -q "$queue" --peek -F '%{.items[].id}'
	[[ $output == "receive: warning: no message had the field '.items[].id'"* ]]
	send -q "$queue" -H '.items[].id=header' text
	run -0 --separate-stderr receive -q "$queue" --until-empty -F '%{.items[].id}'
	[ "$output" = header ]
}

@test "-o takes its name literally, and says so on a terminal if it looks like a template" {
	for name in app-%Y.log %r.log '5%-%{key}'; do
		put one two
		run -0 on_terminal "receive -q $queue -c 1 -o '$name'"
		[[ $output == *"warning: -o does not expand % in '$name'; for files by date or key, see rmq help recipes"* ]]
		run -0 receive -q "$queue" -c 1 -o "$name"
		[ -z "$output" ]
		[ "$(xargs <"$name")" = 'one two' ]
	done
	put one
	run -0 on_terminal "receive -q $queue -c 1 -o 100%.log"
	[[ $output != *warning* ]]
}

@test "the recipe gives a file for each key and day" {
	recipe() { sed -n "/^### Split logs by key/,/^### [^S]/{ /^\`\`\`$1/,/^\`\`\`\$/p; }" "$tests/../docs/recipes.md" | grep -v '^```'; }
	mkdir logs
	recipe shell | sed "s|/var/log/app|$PWD/logs|" >collect
	spawn collectors bash -c 'trap "kill \$(jobs -p); wait" TERM; . ./collect'
	for key in backup billing; do
		await 60 emit_log_topic -e app_logs --durable --require-route $key.ok "old $key"
		await_log "old $key" logs/$key.log
	done
	recipe text | sed "s|/var/log/app|$PWD/logs|; s|^}|su $(id -un) $(id -gn)\n}|" >rules
	chmod 644 rules
	PATH=$PATH:/usr/sbin logrotate -f -s state rules
	emit_log_topic -e app_logs --durable backup.ok new
	await_log new logs/backup.log
	kill -TERM "$collectors_pid"
	await_end "$collectors_pid"
	[ "$(cat logs/backup.log-????-??-?? logs/billing.log-????-??-?? logs/backup.log | xargs)" = \
		'backup.ok:old backup billing.ok:old billing backup.ok:new' ]
}
