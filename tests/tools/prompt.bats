#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A line does the same at a prompt, in a script and behind a wrapper. A terminal only adds hints.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of broker.bash
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=typed_$BATS_TEST_NUMBER
}

scripted() { echo "$1" >script && typed 'bash script' "${2:-bash}"; } # LINE [SHELL]
wrapped() { typed "timeout 60 $1"; }                               # LINE
unattended() { bash -c "$1"; }                                     # LINE
ways=(typed scripted wrapped unattended)

@test "a late option has the same outcome with and without a terminal" {
	for how in "${ways[@]}"; do
		run -64 "$how" "rmq send -q $q hi --context staging"
		[[ $output == *"'--context' is misplaced"* ]]
		send -q "$q" job
		run -0 "$how" "worker -q $q -c 1 echo --jobs 2 >out"
		[[ $how == unattended || $output == *"'--jobs' is given to the command, not to worker"* ]]
		[ "$(<out)" = '--jobs 2' ]
	done
	run -64 typed 'echo hi | rmq send -u "$AMQP_URL"'
	[[ $output == *'nothing to send'* && $output != *://* ]]
	run -64 typed 'rmq send hi -u amqp://app:secret@127.0.0.1:1'
	[[ $output != *secret* ]]
}

@test "a worker without a command is refused, except on the tutorial's queue" {
	fill "$q" 4
	for how in "${ways[@]}"; do run -64 "$how" "rmq worker -q $q -c 1"; done
	[ "$(depth "$q")" -eq 4 ]
	run -0 typed 'queue delete --force task_queue; new_task First message; worker -c 1'
	[[ $output == *'[x] Done'* && $output != *warning* ]]
}

@test "receive-logs finds the exchange's type, and enforces a stated one" {
	exchange declare "$q" direct
	for how in "${ways[@]}"; do
		exchange declare "$q.$how" topic
		"$how" "receive-logs -e $q.$how -c 1 -W 60 >out" 3>&- &
		await 60 send -e "$q.$how" -r a.b heard
		wait $!
		[ "$(<out)" = a.b:heard ]
		run -64 "$how" "receive-logs -e $q"
		[[ $output == *'direct exchange, which has no wildcard: name the routing keys'* ]]
		run -78 "$how" "receive-logs -e $q --type fanout"
		run -78 "$how" "receive-logs-topic -e $q a"
	done
}

@test "receive-logs without keys prints the bare bodies of a built-in exchange" {
	for exchange in amq.headers amq.topic amq.direct; do
		line="receive-logs -e $exchange -q $q.$exchange --until-empty >out"
		unattended "$line"
		for how in "${ways[@]}"; do
			send -e $exchange heard
			run -0 "$how" "$line"
			[ "$(<out)" = heard ]
		done
	done
	[[ $output == *"only the empty key of direct exchange 'amq.direct' is bound: name the routing keys"* ]]
}

@test "receive-logs can be stopped while it asks for the type" {
	for row in 'INT 130' 'TERM 0' 'TERM 1 -c1' 'HUP 1 --until-empty'; do
		read -r signal expected option <<<"$row"
		spawn silent socat -d -d -u TCP-LISTEN:0,bind=127.0.0.1 OPEN:/dev/null
		await_log 'listening on' silent.err
		port=$(sed -n '/listening on/{s/.*://p;q}' silent.err)
		spawn logs receive-logs -u "amqp://127.0.0.1:$port" --wait -e "$q" ${option:+"$option"}
		await_log 'accepting connection' silent.err
		kill "-$signal" "$logs_pid"
		expect_status "$expected" logs
		rm silent.err
	done
	grep 'stopped before it could subscribe' logs.err
	run -69 receive-logs -u "amqp://127.0.0.1:$port" -e "$q" -W 0.1
	[[ $output == *'could not subscribe within the time limit: '* ]]
}

@test "receive-logs --declare=passive does not know the type" {
	exchange declare "$q" topic
	spawn_terminal logs "receive-logs -e $q -c 1 --declare=passive"
	await 60 send -e "$q" -r a.b heard
	expect_status 0 logs
	grep heard logs.out
	grep 'the type of exchange .* is unknown without declaring it; if nothing arrives, name the routing keys' logs.out
	run -0 receive-logs -e "$q" --declare=passive --until-empty a
	[[ $output == *'a fanout or headers exchange ignores the keys'* ]]
}

@test "receive-logs hears a topic exchange that its user may not declare" {
	need_control ctl
	add_guest "rmq-test-$q" '^amq\.gen' '.*' '.*'
	echo "receive-logs -e $q.2 -c 1" >script
	for line in "receive-logs -e $q.1 -c 1" 'bash script'; do
		exchange declare "$q.$((++n))" topic
		AMQP_URL=$guest_url spawn logs "$tests/helpers/prompt.py" bash "$line"
		await 60 send -e "$q.$n" -r a.b heard
		expect_status 0 logs
		grep heard logs.out
	done
	delete_guest "rmq-test-$q"
}

@test "sizes, counts, destinations and the hint for a binary body" {
	printf 'a\0\nb' >file
	run -0 typed "send -q $q - <file; send -q $q -l <file; send orders hi; receive -q $q -c 1 >out"
	[[ $output == *"send: sent 4 bytes to queue"* && $output != *"Sent 'a"* ]]
	[[ $output == *"sent 2 messages to queue '$q'"*"sent 9 bytes to queue 'hello'"* ]]
	[[ $output == *'a binary body is written as a line, with a newline; --raw writes it unchanged'* ]]
	run -0 unattended "send -q $q -l <file; send orders hi; receive -q $q -c 1 --raw >out"
	[ -z "$output" ]
}

@test "a word beside a pipe is the message, and a terminal shows how to send the pipe" {
	for row in 'send hello' 'work-publish task_queue'; do
		read -r program default <<<"$row"
		drop "$default"
		run -0 typed "echo 'order 19' | rmq $program orders"
		[[ $output == *"standard input is not read; to send it, give the operand to -q, and end the command with -"*"to queue '$default'" ]]
		typed "echo 'order 19' | rmq $program -q orders -"
		[ "$(receive -q orders --until-empty)" = 'order 19' ]
		run -0 unattended "echo 'order 19' | rmq $program orders"
		[ -z "$output" ]
		[ "$(receive -q "$default" --until-empty)" = $'orders\norders' ]
	done
	run -0 typed 'echo hi | emit-log events'
	[[ $output == *'give the operand to -e, '* ]]
	run -0 typed 'echo hi | emit-log disk full'
	[[ $output == *'standard input is not read, because the operands are the message'* ]]
	run -0 typed "send hi; echo hi | send -; echo hi | send -q $q word"
	[[ $output != *'not read'* ]]
}

@test "the warning of an unroutable log line fits one row" {
	for line in emit-log 'emit-log-direct warning' 'emit-log-topic anonymous.info' 'emit-log-headers a=b --'; do
		run -0 typed "rmq $line x"
		[[ ${lines[0]} == *'warning: no queue receives '* && ${#lines[0]} -le 80 ]]
		[[ ${lines[1]} == *": 'rmq exchange route' shows why" ]]
	done
}

@test "options after an unknown command get no warning of their own" {
	for how in typed scripted; do
		run -64 $how "queue peek $q --json"
		[[ ${lines[0]} == "queue: there is no command 'peek'"* ]]
	done
}

@test "a worker with a count says why a failed job is not dead-lettered" {
	fill "$q" 1
	line="worker -q $q -c 1 -- sh -c 'exit 65'"
	run ! typed "$line"
	[[ $output == *'it goes back to its queue'*'give --attempts'* ]]
	run ! unattended "$line"
	[[ $output == *'it goes back to its queue'* && $output != *--attempts* ]]
}

@test "the line that deletes queues by pattern works" {
	need_control management
	for name in "$q" "$q a" "$q b"; do declare_queue "$name"; done
	run -67 typed "queue delete '$q *'"
	line=${output##*; to delete every match, run: }
	[ "$line" = "rmq queue list '$q *' | cut -f 1 | xargs -r -d '\n' -n 1 rmq queue delete --" ]
	AMQP_MANAGEMENT_URL=$("$broker" management-url) typed "$line"
	for name in "$q a" "$q b"; do run -67 queue stat "$name"; done
	queue stat "$q"
}

@test "receive into head says how many messages it took" {
	fill "$q" 2000
	run -0 typed "receive -q $q | head -3"
	[[ $output =~ "the reader took "([0-9]+)" messages from the queue, whether or not it used them; -c 3 takes only three, and --peek takes none" ]]
	await_depth 60 $((2000 - BASH_REMATCH[1])) "$q"
	run -0 unattended "receive -q $q | head -3"
	[[ $output == *'warning: the reader took '* ]]
}

@test "-k and --timeout say what they do not mean" {
	line="send -q $q -k key hi && worker -q $q --timeout 5 sleep 6"
	run -0 typed "$line"
	[[ $output == *'-k means --insecure, which has no effect without TLS'* ]]
	[[ $output == *'time limit reached; waiting for running jobs (--job-timeout limits a job)'* ]]
	run -0 unattended "$line"
	[[ $output != *insecure* && $output != *job-timeout* ]]
}

@test "first guesses work or get advice" {
	fill "$q" 501
	for how in typed scripted; do
		run -0 $how "rmq -u $AMQP_URL queue stat $q && MANPAGER=cat rmq help contexts >page"
		grep -q AMQP_CONTEXT page
		run -1 $how "receive -q $q --peek >out"
		[[ $output == *'add --until-empty to examine all'* ]]
		run -64 $how 'worker --setup ./job.sh'
		[[ $output == *'run this line once without the command, then without --setup'* ]]
		run ! $how "send -u '$AMQP_URL?frameMax=1' hi"
		[[ $output == *'did you mean frame_max?'* ]]
	done
}

@test "rpc_server names its built-in command" {
	queue declare rpc_queue
	for how in typed scripted; do
		spawn call rpc-call -W 60 10
		run -0 $how 'rpc_server --max-jobs 1'
		[[ $output == *'at once: Fibonacci numbers'* ]]
		expect_status 0 call
	done
}

@test "expect exports the default broker" {
	unshare --map-root-user --net ip link set lo up || skip "no network namespaces here"
	[[ $AMQP_URL == amqp://guest:guest@* ]] || skip "the broker has no default user"
	address=${AMQP_URL#*@}
	spawn relay socat UNIX-LISTEN:broker,fork "TCP:${address%%/*}"
	await 60 test -S broker
	echo 'expect --wait -W 60 -e amq.fanout -- sh -c "printenv AMQP_URL && send -e amq.fanout hi"' >script
	for line in "$(<script)" 'bash script'; do
		run -0 env -u AMQP_URL unshare --map-root-user --net sh -c 'ip link set lo up
			socat TCP-LISTEN:5672,fork UNIX-CONNECT:broker >/dev/null 2>&1 3>&- &
			trap "kill $!" EXIT
			"$0" bash "$1"' "$tests/helpers/prompt.py" "$line"
		[[ $output == *amqp://*localhost* ]]
	done
}
