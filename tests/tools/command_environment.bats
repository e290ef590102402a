# SPDX-License-Identifier: MIT
# The settings and the context of a command that expect, sandbox, worker or move runs.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of broker.bash

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	[ -z "$VHOST" ] || "$broker" vhosts "${VHOST}_other"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=environment_$BATS_TEST_NUMBER other=${AMQP_URL}_other
	both='both AMQP_URL and AMQP_CONTEXT are set'
	export XDG_CONFIG_HOME=$PWD no_proxy='*'
}

# The default is this file's virtual host.
write_config() { # [LINE]
	[ -n "$VHOST" ] || skip "no virtual host of its own"
	mkdir rmq-tools
	umask 077
	printf '%s\n' "url = $AMQP_URL" "$@" '[other]' "url = $other" >rmq-tools/config
}

# Passes only if the command's last step still reaches expect's broker.
in_expect() { # CODE [OPTION...]
	env -u AMQP_URL expect -W 60 -e amq.fanout "${@:2}" -- sh -ec "$1; send -e amq.fanout done"
}

@test "a judge and a job inherit their settings" {
	export AMQP_SIGNING_KEY=good AMQP_PIN_CPU=1 AMQP_SSH_KEY_PATH=/key
	printf '%s\n' good forged good | send -l -q "$q"
	printf '#!/bin/sh\ntest "$(cat)" != "$AMQP_SIGNING_KEY"\n' >check
	chmod +x check
	move --discard --judge ./check "$q"
	await_depth 60 2 "$q"
	run -0 worker -q "$q" -c 1 -- printenv AMQP_PIN_CPU AMQP_SSH_KEY_PATH
	[ "$output" = $'1\n/key' ]
}

@test "a command's own choice overrides the default URL of expect" {
	write_config
	RABBITMQ_URL='' run -0 in_expect "AMQP_CONTEXT=other send -q $q context
		RABBITMQ_URL=$other send -q $q variable
		AMQP_CONTEXT=other expect -W 60 -q $q --body nested -- send -q $q nested
		send -u \"\$AMQP_URL\" -q $q default"
	[[ $output != *"$both"* ]]
	[ "$(receive -u "$other" -q "$q" --until-empty | sort | xargs)" = 'context nested variable' ]
	[ "$(receive -q "$q" --until-empty)" = default ]
}

@test "the default's management URL is dropped with it" {
	write_config 'management-url = http://default.invalid'
	unset AMQP_MANAGEMENT_URL
	send -u "$other" -q "$q" x
	in_expect "env >outer; AMQP_CONTEXT=other worker -q $q -c 1 --pass-url env >inner"
	grep default.invalid outer
	run -1 grep default.invalid inner
}

@test "a URL that the user passes on is refused beside the command's own context" {
	write_config
	line="AMQP_CONTEXT=other send -q $q x"
	run -1 in_expect "$line" -u "$AMQP_URL"
	[[ $output == *"$both"* ]]
	send -q "$q" job
	run -1 worker -q "$q" -c 1 --pass-url -- sh -c "$line"
	[[ $output == *"$both"* ]]
	run -67 queue stat -u "$other" "$q"
	run -0 worker -q "$q" -c 1 -- sh -c "$line"
	[ "$(receive -u "$other" -q "$q" --until-empty)" = x ]
}

# bats test_tags=slow
@test "AMQP_CONTEXT does not lead out of a sandbox, and only the command's own is refused" {
	need_control management
	write_config
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
	run -1 in_expect "sandbox env AMQP_CONTEXT=other send -q $q x"
	[[ $output == *"$both"* ]]
	run -0 on_terminal "AMQP_URL= AMQP_CONTEXT=other sandbox -- send -q $q x"
	[[ $output != *"$both"* ]]
	run -67 queue stat -u "$other" "$q"
}
