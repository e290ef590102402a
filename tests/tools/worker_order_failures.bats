#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# When a failed job frees its key of --order-by.
# shellcheck disable=SC2030,SC2031 # each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }

setup() {
	setup_case
	write_suffix_job
}

teardown() { teardown_case; }

# The letter that a body begins with is its key.
put_keyed() { # BODY...
	for body in "$@"; do send -q "$queue" -H "k=${body:0:1}" "$body"; done
}

left_of_key_a() { receive -q "$queue" --until-empty | grep ^a | paste -s -d ' '; }

# A worker that has seen its dead-letter queue stops when it may not write to it. Newer brokers hide that queue.
denied_copy_keeps_key() { # OPTION...
	need_control ctl vhosts
	queue declare --queue-type classic "$queue"
	worker --setup -q "$queue"
	put_keyed a1=65 a2
	add_guest "rmq-test-$queue" '' '' "^$queue\$"
	spawn w worker -u "$guest_url" -q "$queue" --order-by header:k "$@" ./job
	await_log 'needs write permission' w.err
	if AMQP_URL=$guest_url depth "$queue.dead"; then
		expect_status 77 w
	else
		put_keyed a3 b1 b2
		await_log b2 started
		stop_worker w
	fi
	have_started 0 '^a[23]'
	[[ $(left_of_key_a) == 'a1=65 a2'* ]]
}

@test "a denied dead letter keeps its key, and other keys go on" { denied_copy_keeps_key; }

# bats test_tags=slow
@test "a denied dead letter keeps its key: resident" { denied_copy_keeps_key --resident -P 2; }

# After the quick jobs, b1 is sent ahead as the last job. The handler never reads it, so one more job may start.
crash_keeps_key() { # TYPE
	local -a options=(-q "$queue" --delays 10m)
	queue declare --queue-type "$1" "$queue"
	worker --setup "${options[@]}"
	put quick{1..200}
	put_keyed a1crash a2 b1
	run -0 timeout 60 worker "${options[@]}" --resident --order-by header:k -p 200 --max-jobs 202 ./job
	run -0 grep -v quick started
	[ "${lines[*]}" = 'a1crash b1' ]
	[ "$(left_of_key_a)" = 'a1crash a2' ]
}

@test "a crash among the last jobs keeps its key, and other keys go on" { crash_keeps_key classic; }

# bats test_tags=slow
@test "a crash among the last jobs keeps its key: quorum queue" { crash_keeps_key quorum; }

# bats test_tags=slow
@test "a dead letter that is too large to copy keeps its key" {
	worker --setup -q "$queue"
	send -q "$queue" -H k=a -H "padding=$(printf %0130850d 0)" a1=65
	put_keyed a2
	spawn w worker -q "$queue" --order-by header:k ./job
	await_log 'cannot copy' w.err
	put_keyed b1
	await_log b1 started
	stop_worker w
	have_started 0 a2
}

@test "a discard frees its key" {
	put_keyed a1=3 a2
	run -0 timeout 60 worker -q "$queue" --order-by header:k --exit-map 3=reject --until-empty ./job
	[ "$(cat started)" = $'a1=3\na2' ]
}
