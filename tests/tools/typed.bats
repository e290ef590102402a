#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Lines typed at a prompt, and the same lines in a script that is started there.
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

@test "a late option is refused only when typed" {
	line="rmq send -q $q hi --context staging"
	for shell in bash zsh; do
		run -64 typed "$line" $shell
		[[ $output == *"sent as text"*"you probably meant: rmq send -q $q --context staging hi"* ]]
	done
	run -0 typed "${output##*to insist: }"
	for form in "$line" "exec $line" "set -m; $line; true"; do scripted "$form"; done
	for form in "bash -c '$line'" "sh -c '$line'" "timeout 60 $line"; do typed "$form"; done
	scripted "$line" fish
	await_depth 60 8 "$q"
	run -64 typed 'rmq send hi -u "$AMQP_URL"'
	[[ $output == *'rmq send -u URL hi'* ]]
}

@test "a typed worker needs a command, except on the tutorial's queue" {
	fill "$q" 2
	run -64 typed "rmq worker -q $q -c 1"
	[[ $output == *'without a command, the messages would be deleted unprocessed'* ]]
	typed "${output##*to insist: }"
	scripted "rmq worker -q $q -c 1"
	run -0 typed 'new_task First message; worker -c 1'
	[[ $output == *'[x] Done'* ]]
}

@test "receive-logs uses the exchange's type" {
	exchange declare "$q" topic
	run -78 scripted "receive-logs -e $q"
	run -64 typed 'receive-logs -e amq.direct'
	[[ $output == *'direct exchange, which has no wildcard: name the routing keys'* ]]
	for option in '' --declare=passive; do
		spawn logs "$tests/helpers/prompt.py" bash "receive-logs -e $q -c 1 $option"
		await 60 send -e "$q" -r a.b heard
		expect_status 0 logs
		grep heard logs.out
		exchange delete "$q"
		exchange declare "$q" topic
	done
	grep 'the type of exchange .* is unknown without declaring it; if nothing arrives, name the routing keys' logs.out
	run -0 typed "receive-logs -e $q --declare=passive --until-empty a"
	[[ $output == *'a fanout or headers exchange ignores the keys'* ]]
}

@test "receive-logs hears a topic exchange that its user may not declare" {
	need_control ctl
	add_guest "$q" '^amq\.gen' '.*' '.*'
	echo "receive-logs -e $q.2 -c 1" >script
	for line in "receive-logs -e $q.1 -c 1" 'bash script'; do
		exchange declare "$q.$((++n))" topic
		AMQP_URL=$guest_url spawn logs "$tests/helpers/prompt.py" bash "$line"
		await 60 send -e "$q.$n" -r a.b heard
		expect_status 0 logs
		grep heard logs.out
	done
	delete_guest "$q"
}

@test "sizes, counts, destinations and the hint for a binary body" {
	printf 'a\0\nb' >file
	run -0 typed "send -q $q - <file; send -q $q -l <file; send orders hi; receive -q $q -c 1 >out"
	[[ $output == *"send: sent 4 bytes to queue"* && $output != *"Sent 'a"* ]]
	[[ $output == *"sent 2 messages to queue '$q'"*"sent 9 bytes to queue 'hello'"* ]]
	[[ $output == *'a binary body is written as a line, with a newline; --raw writes it unchanged'* ]]
	run -0 scripted "send -q $q -l <file; send orders hi; receive -q $q -c 1 >out"
	[ "$output" = " [x] Sent 'orders hi'" ]
}

@test "the advice for unread input keeps the options" {
	run -64 typed "echo hi | send -q $q --vhost other"
	[[ $output == *"use 'send -q $q --vhost other -' or "* ]]
}

@test "options after an unknown command get no warning of their own" {
	for how in typed scripted; do
		run -64 $how "queue peek $q --json"
		[[ ${lines[0]} == "queue: there is no command 'peek'"* ]]
	done
}

@test "the --setup line of a worker works" {
	fill "$q" 3
	line="worker -q $q --attempts 2 -c 1 -- true"
	run -0 scripted "$line"
	[ -z "$output" ]
	run -0 typed "$line"
	typed "${output##*to declare the retry queues, run: }"
	run -0 typed "$line"
	[ -z "$output" ]
}

@test "a worker with a count says why a failed job is not dead-lettered" {
	fill "$q" 1
	line="worker -q $q -c 1 -- sh -c 'exit 65'"
	run ! typed "$line"
	[[ $output == *'it goes back to its queue'*'worker --setup with the same options'* ]]
	run ! scripted "$line"
	[[ $output == *'it goes back to its queue'* && $output != *--setup* ]]
}

@test "the line that deletes queues by pattern works" {
	need_control management
	for name in "$q" "$q a" "$q b"; do declare_queue "$name"; done
	run -0 typed "queue delete '$q *'"
	line=${output##*hint: to delete every match, give both commands your connection options: }
	[ "$line" = "rmq queue list 'PATTERN' | cut -f 1 | xargs -r -d '\n' -n 1 rmq queue delete --" ]
	AMQP_MANAGEMENT_URL=$("$broker" management-url) typed "${line/PATTERN/$q *}"
	for name in "$q a" "$q b"; do run -67 queue stat "$name"; done
	queue stat "$q"
}

@test "receive into head says how many messages it took" {
	fill "$q" 2000
	run -0 typed "receive -q $q | head -3"
	[[ $output =~ "the reader took "([0-9]+)" messages from the queue, whether or not it used them; -c 3 takes only three, and --peek takes none" ]]
	await_depth 60 $((2000 - BASH_REMATCH[1])) "$q"
	run -0 scripted "receive -q $q | head -3"
	[[ $output != *hint:* ]]
}

@test "a bare {} gets a hint, unless the command uses it" {
	fill "$q" 3
	run -0 typed "worker -q $q -c 1 echo {}"
	[[ $output == *"{} is not replaced, as the body comes on standard input; to make it an argument, put 'xargs -0 -I {}' before the command"* ]]
	run -0 typed "worker -q $q -c 1 env xargs -0 -I {} echo {}"
	[ "$output" = 2 ]
	run -0 scripted "worker -q $q -c 1 echo {}"
	[ "$output" = '{}' ]
	worker --help | grep 'body on its standard input'
}

@test "-k and --timeout say what they do not mean" {
	line="send -q $q -k key hi && worker -q $q --timeout 5 sleep 6"
	run -0 typed "$line"
	[[ $output == *'-k means --insecure, which has no effect without TLS; -r sets a routing key'* ]]
	[[ $output == *'time limit reached; waiting for running jobs (--job-timeout limits a job)'* ]]
	run -0 scripted "$line"
	[[ $output != *insecure* && $output != *job-timeout* ]]
}

@test "first guesses work or get advice" {
	fill "$q" 501
	for how in typed scripted; do
		run -0 $how "rmq -u $AMQP_URL queue stat $q && MANPAGER=cat rmq help contexts >page"
		grep -q AMQP_CONTEXT page
		run -0 $how "receive -q $q --peek >out"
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
