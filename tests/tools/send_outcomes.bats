#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Where a sender's records are after a failure: in the reject file, the spool or the input, and in the report's counts.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_outcomes_$BATS_TEST_NUMBER
	# A label of 64 bytes does not fit into a DNS query, so no name server is asked.
	printf -v unresolvable 'amqp://h%063d.invalid' 0
}

declare_queues() {
	declare_queue "$q"
	declare_queue "$q.full" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	send -q "$q.full" first
}

envelopes() { printf '{"exchange":"","routing_key":"%s","payload":"x"}\n' "$@"; } # QUEUE...

# bats test_tags=core,timing
@test "a piped, unroutable record behind one that a full queue refuses is in the reject file" {
	declare_queues
	envelopes "$q.full" "$q.absent" "$q" >input
	run -75 send -J -W 3 --reject-file rejects --report report < <(cat input)
	[ "$(reported confirmed returned in_doubt)" = '1 1 1' ]
	head -n 2 input | cmp - rejects
}

# bats test_tags=core,timing
@test "--spool saves the message if the host's name does not resolve" {
	run -0 send -u "$unresolvable" -W 0.5 --spool kept -q "$q" saved
	[[ $output == "send: saved the message in spool 'kept': cannot resolve "* ]]
	spool flush kept
	[ "$(get_pika "$q")" = saved ]
}

# bats test_tags=core
@test "a sender reads no further record after it has given up on a full queue" {
	declare_queues
	envelopes "$q" "$q.full" "$q" "$q" >input
	run -75 send -J -f input --window 1 --retry-time 0 --report report
	[ "$(reported confirmed nacked)" = '1 1' ]
	[ "$(reported next_input_offset)" -eq "$(head -n 1 input | wc -c)" ]
	[ "$(depth "$q")" = 1 ]
}

@test "a spooled message keeps its --require-route" {
	for route in no yes; do
		send -u "$unresolvable" -W 0.2 --spool "$route" --require-route="$route" -r "$q" unroutable
	done
	run -0 spool flush no
	[ -z "$output" ]
	run -1 spool flush yes
	[[ $output == *'no queue takes it'* ]]
}

# bats test_tags=slow
@test "a message in doubt is not counted as unsent too" {
	need_steady_broker
	declare_queues
	envelopes "$q" "$q.full" >input
	run -75 send -J -f input -W 3 --report report
	[ "$(reported confirmed in_doubt unsent)" = '1 1 0' ]
	[[ ${lines[-1]} == *' in-doubt=1 unsent=0 '* ]]
}
