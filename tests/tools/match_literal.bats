#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Conditions that the grammar refuses, and that are therefore taken literally.
# shellcheck disable=SC2154 # variables of run
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() { q=conditions_$BATS_TEST_NUMBER; }

selects() { # FILTER BODIES
	run -0 --separate-stderr receive -q "$q" --peek --filter "$1"
	echo "$1: $output $stderr"
	[ "${lines[*]}" = "$2" ]
}

@test "expect takes a value that looks like two conditions, or continues the operator, literally" {
	run -0 expect -W 60 -e amq.fanout --body-json '.cmd=make && CC=gcc make' -H 'h=>5' -- \
		send -e amq.fanout -H 'h=>5' '{"cmd":"make && CC=gcc make"}'
	[[ ${lines[0]} == "expect: warning: comparing '.cmd' with the literal text 'make && CC=gcc make' (looks like two"* ]]
	[[ ${lines[1]} == "expect: warning: comparing 'h' with the literal text '>5' (the operator must be"* ]]
}

@test "--filter takes a value that looks like two conditions, or continues the operator, literally" {
	for value in '>5' '~x' '==1' 'a && b=2'; do send -q "$q" -H "h=$value" -- "$value"; done
	for value in '>5' '~x' '==1' 'a && b=2'; do
		selects "h=$value" "$value"
		[[ $stderr == *'with the literal text'* ]]
	done
	selects 'h~=*' '==1'
	queue declare "$q.to"
	move --filter 'h!=>5' "$q" "$q.to"
	move --discard --filter 'h=>5' "$q"
	await_depth 10 0 "$q"
	await_depth 10 3 "$q.to"
}

@test "--filter finds headers with unusual names" {
	send -q "$q" -H 'a>b=1' -H 'not found=1' -H "'q'=1" -H ce:time:string=soon -H body.a=1 odd
	send -q "$q" plain
	for filter in 'a>b=1' 'not found=1' "'q'=1" ce:time=soon; do
		selects "$filter" odd
		selects "!$filter" plain
	done
	selects '!body.a' plain
	[[ $stderr == "receive: warning: taking 'body.a' as the name of a header ("* ]]
}
