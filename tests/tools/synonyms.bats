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
