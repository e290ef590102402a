# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# expect: what fits, what is said of what does not, and what becomes of the command.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=expect_$BATS_TEST_NUMBER
	exchange declare --if-missing "$x" topic
}

# For what has to end by its time limit: long enough for a command on a busy machine.
while_it_lasts=6

# bats test_tags=core
@test "a message that fits: 0, and nothing is said" {
	run -0 expect -e "$x" -- send -e "$x" -r order.new hello
	[ -z "$output" ]
	run -0 expect -e "$x" -r 'order.*' --body hello -- send -e "$x" -r order.new hello
	[ -z "$output" ]
	run -0 expect -e "$x" -r no -r order.new --body '' -- send -e "$x" -r order.new ''
	run -0 expect -v -e "$x" -c 2 -- sh -c "send -e $x -r a 1; send -e $x -r b 2"
	[ "${lines[-1]}" = 'expect: 2 of 2 messages matched' ]
}

# bats test_tags=core
@test "--header is a header or a property, and all of them must fit" {
	fits() { expect -e "$x" "$@" -- send -e "$x" -r order.new -C text/plain -H region=eu -H n:int=5 -H ok:bool=true hello; }
	fits --header region=eu --header n=5 --header ok=true -H content-type=text/plain -H routing_key=order.new
}

@test "--body-json compares values, and text that is no JSON" {
	body='{"total": 42.0, "customer": {"name": "Zoe", "zip": "10115"}, "items": [{"id": 17}, {"id": 18, "new": true}]}'
	while read -r member; do
		expect -e "$x" --body-json "$member" -- send -e "$x" -r a "$body"
	done <<-'END'
		.total=42
		.customer.name=Zoe
		.customer.name="Zoe"
		.customer={"zip": "10115", "name": "Zoe"}
		.items[1].id=18
		.items[1].new=true
		.items[0]={"id":17}
		.items=[{"id":17},{"id":18,"new":true}]
	END
	expect -e "$x" --body-json '.[1]=b' -- send -e "$x" -r a '["a", "b"]'
	expect -e "$x" --body-json '.=5' -- send -e "$x" -r a 5
}

# bats test_tags=slow
@test "what differs is shown, and of several messages that of the nearest one" {
	run -1 expect -W "$while_it_lasts" -e "$x" -H region=eu -H n=6 -H absent=1 --body-json .total=41 \
		--body-json .zip=10115 --body-json .id=17 -- \
		send -e "$x" -r order.new -H region=eu -H n:int=5 -l < <(printf '%s\n' 'no JSON' '{"total":42,"zip":"10115"}' x)
	diff - <(echo "$output") <<-END
		expect: 3 messages arrived within $while_it_lasts s, but none matched; the nearest one:
		  region: eu
		- n: 6
		+ n: 5
		- absent: 1
		- .total: 41
		+ .total: 42
		- .zip: 10115
		+ .zip: "10115"
		- .id: 17
		  routing-key: order.new
		  body: {"total":42,"zip":"10115"}
		expect: warning: no message had the field 'absent'
		expect: warning: '.zip' was a string, and in no message comparable with '10115'
		expect: warning: no message had the field '.id'
	END
}

# bats test_tags=timing
@test "the publisher uses another key: the watched keys are named" {
	run -1 expect -W 2 -e amq.topic -r order.new -r 'paid.#' -- emit_log_topic -e amq.topic order.created 1
	[[ $output == *"no message arrived from exchange 'amq.topic' with routing key 'order.new' or 'paid.#' within 2 s"* ]]
}

# bats test_tags=slow
@test "a direct exchange without -r is named as the reason that nothing came" {
	exchange declare "$x.direct" direct
	for name in amq.direct "$x.direct"; do
		run -1 expect -W 0.5 -e "$name"
		[[ ${lines[0]} == *' s; a direct exchange delivers only the routing keys that are named with -r' ]]
	done
	name=$(printf %0240d 0) # so long that the broker's refusal omits the type
	exchange declare "$name" direct
	run -1 expect -W 0.5 -e "$name"
	[[ $output == *'if the exchange is direct, name the routing key with -r; if the message is sent straight to a queue, use -q QUEUE'* ]]
	run -1 expect -W 0.5 -e amq.direct -r error
	[[ ${lines[0]} == *'use -q QUEUE' ]]
	run -0 expect -W 60 -e "$x.direct" -r error -- send -e "$x.direct" -r error 1
	[ -z "$output" ]
}

# bats test_tags=core
@test "nothing came: what was expected is shown" {
	run -1 expect -W 0.5 -e "$x" --body-json .id=17 -H region=eu
	diff - <(echo "$output") <<-END
		expect: no message arrived from exchange '$x' within 0.5 s; if it is sent straight to a queue, use -q QUEUE
		- .id: 17
		- region: eu
	END
}

# bats test_tags=slow
@test "fewer than --count are a failure" {
	run -1 expect -W "$while_it_lasts" -e "$x" -c 3 --body x -- send -e "$x" -r a -l < <(printf '%s\n' x y x)
	diff - <(echo "$output") <<-END
		expect: only 2 of 3 expected messages arrived within $while_it_lasts s; the nearest other one:
		- body: x
		+ body: y
		  routing-key: a
	END
}

# bats test_tags=slow
@test "--none: a message that fits is a failure, and others are none" {
	run -0 expect --none -W "$while_it_lasts" -e "$x" --body bad -- send -e "$x" -r a good
	[ -z "$output" ]
	run -1 expect --none -W 60 -e "$x" --body bad -- send -e "$x" -r a bad
	diff - <(echo "$output") <<-'END'
		expect: a forbidden message arrived:
		  body: bad
		  routing-key: a
	END
	run -64 expect --none -c 1 -e "$x"
}

# bats test_tags=slow
@test "--none: what had come when the time was over counts, though nobody had looked at it yet" {
	spawn watcher expect --none -W 3 --chat=always -e "$x" --body bad
	await_log 'Waiting for messages' watcher.out
	kill -STOP "$watcher_pid"
	{ yes "$(printf %01000d 0)" | head -n 3000; echo bad; } | send -e "$x" -r a -l
	sleep 3
	kill -CONT "$watcher_pid"
	expect_status 1 watcher
}

@test "the command: its failure is ours, its input and output are as without us" {
	run -1 expect -e "$x" -- sh -c "send -e $x -r a 1; exit 3"
	[ "$output" = 'expect: command failed with exit status 3' ]
	run -1 expect -e "$x" -- sh -c 'kill -KILL $$'
	[[ $output == 'expect: command failed with signal 9 '* ]]
	run -127 expect -e "$x" -- ./nobody
	[ "$output" = 'expect: cannot run ./nobody: No such file or directory' ]
	touch not-executable
	run -126 expect -e "$x" -- ./not-executable
	printf 'from a pipe' | expect -e "$x" --body 'from a pipe' -- sh -c 'echo seen; send -e "$0" -r a -' "$x" >out
	[ "$(<out)" = seen ]
}

# bats test_tags=timing
@test "a command that does not end is ended, with all its processes" {
	run -1 expect --none -W 2 -e "$x" -- sh -c 'echo $$ >pid; (trap "" TERM; exec sleep 600) & echo $! >child; wait'
	[ "$output" = 'expect: timed out after 2 s: stopping the command; --within allows more time' ]
	gone "$(<pid)"
	await_end "$(<child)"
}

@test "a signal ends the command too" {
	spawn e expect -W 600 -e "$x" -- sh -c 'echo $$ >pid; exec sleep 600'
	await 10 test -s pid
	kill -TERM "$e_pid"
	expect_status 143 e
	gone "$(<pid)"
}

@test "the command gets the URL that we got" {
	expect -e "$x" --body "$AMQP_URL" -- sh -c 'send -e "$0" -r a "$AMQP_URL"' "$x"
}

@test "without a command it tells when it is listening" {
	spawn e expect -W 60 --chat=always -e "$x" --body hello
	await_log 'Waiting for messages' e.out
	send -e "$x" -r a hello
	expect_status 0 e
}

@test "all types of exchanges" {
	expect -e amq.fanout --body a -- send -e amq.fanout a
	expect -e amq.direct -r key --body b -- send -e amq.direct -r key b
	expect -e amq.headers --body c -- send -e amq.headers -H k=v c
}

@test "no queue is left behind, also when it is killed" {
	need_control ctl
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	queues() { "$broker" ctl -q list_queues -p "$VHOST" name | grep -c '^amq\.gen'; }
	no_queues() { [ "$(queues)" -eq 0 ]; }
	spawn e expect -W 600 --chat=always -e "$x"
	await_log 'Waiting for messages' e.out
	[ "$(queues)" -eq 1 ]
	kill -KILL "$e_pid"
	await 10 no_queues
	expect -e "$x" -- send -e "$x" -r a hello
	await 10 no_queues
}

@test "a lost connection: nobody can tell what came" {
	spawn_proxy
	spawn e expect --none -W 600 -u "$through$vhost" --chat=always -e "$x"
	await_log 'Waiting for messages' e.out
	kill "$proxy_pid"
	expect_status 75 e
	[[ $(<e.err) == 'expect: the test is incomplete, as messages may have been missed: '* ]]
}

@test "no exchange is 67, no broker is 69" {
	run -67 expect -e no-such-exchange -- touch ran
	[[ $output == "expect: cannot find exchange 'no-such-exchange': NOT_FOUND"* ]]
	run -69 expect -u amqp://127.0.0.1:1 --connect-timeout 1 -e "$x" -- touch ran
	[[ $output == 'expect: cannot connect to 127.0.0.1:1: '* ]]
	[ ! -e ran ]
}
