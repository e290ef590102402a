# SPDX-License-Identifier: MIT
# What the programs ask of a broker that has many queues and bindings.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../broker_log

setup_file() {
	new_vhost
	for name in app.{1..60}; do declare_queue "$name" '{"x-queue-type": "classic"}'; done
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export no_proxy='*' AMQP_MANAGEMENT_URL
}

teardown() { end_spawned; }

need_management() {
	need_control management
	AMQP_MANAGEMENT_URL=$("${broker:?}" management-url)
}

use_mock() { # FAULT
	[ -e mock.out ] || spawn mock /usr/bin/python3 "${tests:?}/helpers/crowded_api.py"
	await 5 test -s mock.out
	AMQP_MANAGEMENT_URL=http://127.0.0.1:$(head -n 1 mock.out)/$1
}

has_lines() { # COUNT PATTERN FILE
	[ "$(grep -c "$2" "$3")" -eq "$1" ] || { cat "$3"; false; }
}

@test "a check of many queues reads one filtered listing, and asks singly for what that lacks" {
	for fault in none:0 gap:1 no-listing:60; do
		use_mock "${fault%:*}"
		run -2 queue check -W 60 --max-unacked 5 'app.*'
		[[ $output == 'QUEUE CRITICAL - app.60: ready 0, consumers 0, unacked 9 (max 5) | '* ]]
		has_lines 1 "^/${fault%:*}/.*use_regex=true&name=app\.\.\*$" mock.out
		has_lines "${fault#*:}" "^/${fault%:*}/.*/app\.[0-9]" mock.out
	done
}

@test "the listing's filter also has the parts of a glob that follow a wildcard" {
	use_mock none
	run -2 queue check -W 60 --max-unacked 5 '?p*.[0-9]*'
	has_lines 1 'use_regex=true&name=p\.\*\.\.\*$' mock.out
	has_lines 0 '/app\.[0-9]' mock.out
}

@test "without the list of live counts, each queue is asked for its own, if the broker has them" {
	use_mock paged
	run -2 queue check -W 60 --max-unacked 5 'app.*'
	use_mock old
	run -0 queue check -W 60 --max-unacked 5 'app.*'
	[[ $output == 'QUEUE OK - app.1: '* ]]
	has_lines 1 '^/old/.*/app\.[0-9]' mock.out
}

@test "a check says for how many queues it got no live count" {
	local note='no live count for 2 queues, so older statistics were used'
	use_mock busy
	run -0 queue check -W 60 --max-unacked 5 'app.*'
	[[ $output == "QUEUE OK - app.1: "*"; $note | "* ]]
	run -2 queue check -W 60 --max-unacked 0 'app.*'
	[[ $output == 'QUEUE CRITICAL - app.1: '*"; $note | "* ]]
	[ "$(queue check -W 60 --max-unacked 5 -J 'app.*' | jq .without_live_count)" = 2 ]
	use_mock old-slow
	run -0 queue check -W 60 --max-unacked 5 'app.*'
	[[ $output == "QUEUE OK - app."*"; ${note/2/60} | "* ]]
}

@test "names that exceed one filter get several, or the whole list if that is shorter" {
	local names=()
	for _ in {1..3}; do names+=(app.{1..59}); done
	use_mock two
	run -2 queue check -W 60 --max-unacked 5 "${names[@]}" app.60
	has_lines 2 '^/two/.*use_regex' mock.out
	use_mock whole
	run -2 queue check -W 60 --max-unacked 5 "${names[@]}" "${names[@]}" "${names[@]}" app.60
	has_lines 3 '^/whole/.*use_regex=true&name=$' mock.out
	has_lines 0 '/app\.[0-9]' mock.out
}

# bats test_tags=slow,timing
@test "the second filter of a slow API may use all the remaining time" {
	local names=()
	for _ in {1..150}; do names+=(app.1); done
	use_mock slow
	run -0 queue check -W 17 --max-unacked 5 "${names[@]}" app.{2..59}
}

@test "the broker's listing serves several globs and names, and has the ages" {
	need_management
	queue declare --queue-type classic aged
	send -q aged --timestamp 1000 x
	is_old() {
		queue check -v -W 60 --max-age 1h 'app.?' '*pp.??' aged >out 2>err || true
		grep -q '^QUEUE CRITICAL - aged: [^;]*(max 3600s) | ' out
	}
	await 60 is_old
	[ "$(grep -c 'GET .*reductions' err)" -le 2 ]
}

@test "a check that runs out of time begins with the reason and the limit" {
	need_steady_broker
	use_mock silent
	run -3 queue check -W 4 --max-unacked 5 'app.*'
	[[ $output == "QUEUE UNKNOWN - cannot list queues at $AMQP_MANAGEMENT_URL: the time limit of 4 s has expired; app.1: "* ]]
}

@test "an empty stream among a glob's queues leaves no error in the broker's log" {
	need_management
	need_log
	queue declare --queue-type stream mixed.a
	queue declare --queue-type quorum mixed.b
	queue declare --queue-type classic mixed.c
	send -q mixed.d x
	mark "before.$$"
	run -0 queue check -W 60 'mixed.*' 'app.*'
	[[ $output == "QUEUE OK - mixed.a: ready 0, consumers unknown (AMQP does not count a stream's consumers); mixed.b: ready 0, consumers 0; "* ]]
	run -2 queue check -W 60 --min-consumers 1 'mixed.*'
	run -0 queue stat 'mixed.*'
	[ "${lines[*]}" = 'mixed.a 0 0 mixed.b 0 0 mixed.c 0 0 mixed.d 1 0' ]
	mark "after.$$"
	entries_between "before.$$" "after.$$" >entries
	has_lines 0 . entries
}

@test "names that fill several pages are fetched unpaged, or by pages if that fails" {
	for fault in none:2 paged:4; do
		use_mock "${fault%:*}"
		run -0 queue stat '[a]pp.6*'
		[ "${lines[*]}" = 'app.6 0 0 app.60 0 0' ]
		has_lines "${fault#*:}" "^/${fault%:*}/api/queues/[^/]*?" mock.out
	done
}

@test "Tab fetches many names without a second page" {
	use_mock none
	await 20 sh -c 'rmq __complete other send -q >names' # Tab gives up after a second
	has_lines 1200 ^other names
	has_lines 0 page=2 mock.out
}

@test "the bindings of a few exchanges are fetched singly, in the order of the whole list" {
	need_management
	exchange declare spare fanout
	exchange declare inner direct --alternate-exchange spare
	exchange declare outer topic --alternate-exchange absent
	exchange bind inner outer '#'
	queue bind app.3 spare
	for binding in 2:b 10:z 2:a 1:c; do queue bind "app.${binding%:*}" outer "${binding#*:}"; done
	[ "$(exchange list -v outer 2>err)" = "$(exchange list | grep ^outer)" ]
	has_lines 1 /bindings/source err
	[ "$(exchange route -v outer a 2>>err | xargs)" = 'app.2 app.3' ]
	[ "$(exchange route -v '' app.5 2>>err)" = app.5 ]
	[[ $(on_terminal 'exchange list -v outer 2>>err') == *'queue app.3'* ]]
	has_lines 0 /api/bindings err
}

@test "the bindings of many exchanges are fetched together" {
	need_management
	for name in wide{0..10}; do exchange declare "$name" fanout; done
	exchange list -v 'wide*' 2>err
	has_lines 1 /bindings/ err
	has_lines 1 /api/bindings err
}

@test "a terminal shows 20 bindings of a shared dead-letter exchange, and the findings" {
	need_management
	exchange declare dlx direct
	for name in app.{1..23}; do queue bind "$name" dlx "$name"; done
	queue declare --dead-letter-exchange dlx ours
	on_terminal 'queue info -W 60 ours' >out
	has_lines 20 'queue app\.' out
	has_lines 1 'and 3 more, which -J shows' out
	has_lines 1 'Dead letters are dropped' out
	queue info -W 60 ours >out
	has_lines 23 'queue app\.' out
}
