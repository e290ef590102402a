# SPDX-License-Identifier: MIT
# Words of other tools that mean the same here.
# shellcheck disable=SC2154 # variables of broker.bash

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=synonyms_$BATS_TEST_NUMBER
}

@test "--host, --user, rmq publish and queue count" {
	[[ $AMQP_URL =~ ^(.*://)([^:]*)(:.*@)([^/]*)(.*) ]] || skip "the URL has no login"
	parts=("${BASH_REMATCH[@]}")
	options=(-u "${parts[1]}${parts[2]}${parts[3]}absent.invalid${parts[5]}" --host "${parts[4]}" --user "${parts[2]}")
	run -0 rmq "${options[@]}" publish -q "$q" hi
	[ -z "$output" ]
	run -0 queue count "${options[@]}" "$q"
	[ "$output" = "$q 1 0" ]
	run -77 send --user nobody hi
}

@test "rmq publish warns of a missing destination, also without a terminal" {
	warning="rmq publish: warning: no destination was given, so the queue is 'hello'; use -q QUEUE or -e EXCHANGE -r KEY"
	run -0 rmq publish routing_key=orders payload=hi
	[ "$output" = "$warning" ]
	run -0 rmq publish -l <<<line
	[ "$output" = "$warning" ]
	{
		rmq send 1
		rmq publish -r hello 2
		rmq publish -e '' -r hello 3
		rmq publish -J <<<'{"routing_key": "hello", "payload": "4"}'
	} 2>err
	[ ! -s err ]
	[ "$(receive --until-empty | paste -sd ,)" = 'routing_key=orders payload=hi,line,1,2,3,4' ]
}

@test "a context with its own URL takes neither host nor user from the general part" {
	mkdir rmq-tools
	umask 077
	printf '%s\n' 'host = absent.invalid' 'user = nobody' '[own]' "url = $AMQP_URL" >rmq-tools/config
	XDG_CONFIG_HOME=$PWD send --context own -q "$q" hi
}

@test "declare --type" {
	queue declare "$q" --type quorum
	declare_queue "$q" '{"x-queue-type": "quorum"}'
	exchange declare --type topic "$q"
	peer exchange "$q" topic '{"durable": true}'
	exchange declare --type topic "$q" topic
}

@test "ls" {
	need_control management
	queue declare "$q"
	exchange declare "$q" topic
	for program in queue exchange; do
		no_proxy='*' run -0 $program ls --management-url "$("$broker" management-url)" "$q"
		[[ $output == "$q"* ]]
	done
}

@test "the help shows no synonym" {
	for command in '' send queue exchange; do rmq $command --help=all; done >shown
	grep -e --server= shown
	run -1 grep -E -e '--(host|user|type)=|^ +(ls|count|publish)  ' shown
}
