# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# exchange: each command, and what it refuses. What is common with queue is in queue.bats.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=exchange_$BATS_TEST_NUMBER
}

listen() { # QUEUE EXCHANGE [KEY]
	queue declare "$1"
	queue bind "$@"
}

@test "--help lists the commands, and each has help of its own" {
	run -0 exchange --help
	for command in declare bind unbind delete stat; do
		[[ $output == *$'\n'"  $command "* ]]
	done
	run -0 exchange bind --help=all
	[ "${lines[0]}" = 'usage: exchange bind [option ...] DEST SOURCE [KEY]' ]
	[[ $output == *--match* && $output != *--if-unused* ]]
}

# bats test_tags=core
@test "declare makes a durable exchange of a type, and again changes nothing" {
	exchange declare "$x" topic
	run -0 exchange declare "$x" topic
	[ -z "$output" ]
	peer exchange "$x" topic '{"durable": true}'
	exchange declare --transient "$x-2" direct
	peer exchange "$x-2" direct
}

@test "each option of declare is what it names" {
	exchange declare "$x-lost" fanout
	exchange declare --internal --auto-delete --alternate-exchange "$x-lost" --arg note:str=5 "$x" direct
	peer exchange "$x" direct "{\"durable\": true, \"internal\": true, \"auto_delete\": true,
		\"arguments\": {\"alternate-exchange\": \"$x-lost\", \"note\": \"5\"}}"
}

@test "what no queue takes goes to the alternate exchange" {
	exchange declare "$x-lost" fanout
	exchange declare --alternate-exchange "$x-lost" "$x" direct
	expect -e "$x-lost" --body one -- send -e "$x" -r nobody one
}

@test "an exchange that differs is 78, unless it will do" {
	exchange declare "$x" topic
	run -78 exchange declare --transient "$x" topic
	[[ $output == "exchange declare: cannot declare exchange '$x': PRECONDITION_FAILED"*durable* ]]
	run -0 exchange declare --if-missing --transient "$x" topic
	run -78 exchange declare --if-missing "$x" fanout
	[ "$output" = "exchange declare: cannot declare exchange '$x' as fanout: it exists with type topic" ]
	run -0 exchange declare --if-missing "$x-2" fanout
	peer exchange "$x-2" fanout '{"durable": true}'
}

@test "a type that the broker has not is 78" {
	run -78 exchange declare "$x" no-such-type
	[[ $output == 'exchange declare: '*"unknown exchange type 'no-such-type'"* ]]
	run -67 exchange stat "$x"
}

@test "a type of a plugin" {
	need_control ctl
	"$broker" ctl eval 'rabbit_registry:register(exchange, <<"x-fan">>, rabbit_exchange_type_fanout).'
	exchange declare --transient "$x" x-fan
	run -78 exchange declare --transient "$x" fanout
	[[ $output == *"exchange '$x'"*x-fan* ]]
	exchange delete "$x"
}

@test "--must-exist makes nothing: a missing exchange is 67" {
	run -67 exchange declare --must-exist "$x" fanout
	[[ $output == "exchange declare: cannot find exchange '$x': NOT_FOUND"* ]]
	run -67 exchange declare --must-exist "$x"
	exchange declare "$x" fanout
	run -0 exchange declare --must-exist "$x"
	[ -z "$output" ]
}

@test "names that brokers keep are 77" {
	run -77 exchange declare amq.mine topic
	[[ $output == "exchange declare: cannot declare exchange 'amq.mine': ACCESS_REFUSED"* ]]
	run -67 exchange declare --if-missing amq.mine topic
	run -0 exchange declare --if-missing amq.topic topic
	run -77 exchange delete amq.topic
	[[ $output == "exchange delete: cannot delete exchange 'amq.topic': ACCESS_REFUSED"* ]]
}

# bats test_tags=core
@test "bind and unbind exchanges" {
	exchange declare "$x" fanout
	listen "$x" "$x"
	exchange bind "$x" amq.topic "$x.#"
	exchange bind "$x" amq.topic "$x.#"
	publish_pika amq.topic "$x.b" one
	[ "$(get_pika "$x")" = one ]
	exchange unbind "$x" amq.topic "$x.#"
	run -0 exchange unbind "$x" amq.topic "$x.#"
	run ! publish_pika amq.topic "$x.b" two
	exchange bind "$x" amq.fanout
	publish_pika amq.fanout '' three
	[ "$(get_pika "$x")" = three ]
}

@test "bind exchanges by headers" {
	exchange declare "$x" fanout
	listen "$x" "$x"
	exchange bind --match=any --arg colour=red --arg size:int=5 "$x" amq.headers
	publish_pika amq.headers '' one '{"headers": {"size": 5}}'
	[ "$(get_pika "$x")" = one ]
	exchange unbind --match=any --arg colour=red --arg size:int=5 "$x" amq.headers
	run ! publish_pika amq.headers '' two '{"headers": {"size": 5}}'
}

@test "bind to what is not there is 67" {
	exchange declare "$x" fanout
	run -67 exchange bind "$x" no-such-exchange
	[[ $output == "exchange bind: cannot bind an exchange to exchange 'no-such-exchange': NOT_FOUND"* ]]
	run -67 exchange bind no-such-exchange "$x"
}

# bats test_tags=core
@test "delete deletes, and with --if-unused only what nothing is bound to" {
	exchange declare "$x" fanout
	listen "$x" "$x"
	run -78 exchange delete --if-unused "$x"
	[[ $output == "exchange delete: cannot delete exchange '$x': PRECONDITION_FAILED"*'in use'* ]]
	queue unbind "$x" "$x"
	run -0 exchange delete --if-unused "$x"
	[ -z "$output" ]
	run -67 exchange stat "$x"
	run -0 exchange delete "$x"
}

@test "stat prints those that are there, and a missing one does not hide the others" {
	exchange declare "$x" fanout
	run --separate-stderr -67 exchange stat "$x" no-such-exchange amq.topic
	[ "$output" = "$x"$'\n'amq.topic ]
	[[ $stderr == "exchange stat: cannot find exchange 'no-such-exchange': NOT_FOUND"* ]]
	run -0 exchange stat "$x"
	exchange declare $'a\e[1mb' fanout
	run -0 exchange stat $'a\e[1mb'
	[ "$output" = $'a\e[1mb' ]
	run -0 on_terminal "exchange stat '"$'a\e[1mb'"'"
	[[ $output != *$'\e'* ]]
	exchange delete $'a\e[1mb'
}

@test "no broker is 69" {
	run -69 exchange stat --timeout 0.5 -u amqp://127.0.0.1:1 "$x"
	[[ $output == 'exchange stat: cannot connect to 127.0.0.1:1: '* ]]
}

@test "what matches may be said by an argument of that name" {
	queue declare "$x"
	queue bind --arg x-match=any --arg a=1 --arg b=2 "$x" amq.headers
	send -e amq.headers -H a=1 x
	queue delete --force "$x"
}
