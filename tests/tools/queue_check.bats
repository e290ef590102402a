# SPDX-License-Identifier: MIT
# queue check and queue wait --drained.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=q$BATS_TEST_NUMBER
	export no_proxy='*' AMQP_MANAGEMENT_URL=http://127.0.0.1:1
}

teardown() { end_spawned; }

need_management() {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
}

use_mock() { # BEHAVIOUR
	[ -e mock.out ] || spawn mock /usr/bin/python3 "$tests/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	AMQP_MANAGEMENT_URL=http://127.0.0.1:$(head -n 1 mock.out)/$1
}

# A worker takes three jobs, which end when the file `finish' exists.
hold_three() { # QUEUE
	spawn holder worker -q "$1" -P 3 -- sh -c 'until [ -e finish ]; do sleep 0.1; done'
	await_consumers 60 1 "$1"
	seq 3 | send -l -q "$1"
	queue wait --empty "$1"
}

check_says() { # TEXT ARG...
	[[ $(queue check "${@:2}") == *"$1"* ]]
}

@test "check compares ready messages and consumers, with AMQP alone, and takes no delivery" {
	queue declare "$q.empty" --queue-type quorum
	queue declare "$q" --queue-type quorum
	seq 3 | send -l -q "$q"
	await_depth 60 3 "$q"
	run -0 queue check "$q" "$q.empty" --max-ready 3
	[ "$output" = "QUEUE OK - $q: ready 3, consumers 0; $q.empty: ready 0, consumers 0 | '$q.ready'=3;;3;0 '$q.consumers'=0;;;0 '$q.empty.ready'=0;;3;0 '$q.empty.consumers'=0;;;0" ]
	run -2 queue check "$q.empty" "$q" --max-ready 2
	[[ $output == "QUEUE CRITICAL - $q: ready 3 (max 2), consumers 0 | "* ]]
	run -2 queue check "$q" --min-consumers 1
	[ "$output" = "QUEUE CRITICAL - $q: ready 3, consumers 0 (min 1) | '$q.ready'=3;;;0 '$q.consumers'=0;;1:;0" ]
	run -2 queue check -J "$q" absent
	[ "$output" = '{"status":"critical","queues":[{"queue":"'"$q"'","status":"ok","ready":3,"consumers":0,"unacked":null,"age":null},{"queue":"absent","status":"critical","ready":null,"consumers":null,"unacked":null,"age":null,"reason":"no such queue"}]}' ]
	[ "$(worker -q "$q" -c 3 -- printenv AMQP_REDELIVERED | xargs)" = '0 0 0' ]
}

@test "check keeps to one line, whatever the names" {
	run -2 queue check $'a|b\n=\'c'
	[ "$output" = "QUEUE CRITICAL - a_b\\n='c: no such queue | 'a_b\\n__c.ready'=U;;;0 'a_b\\n__c.consumers'=U;;;0" ]
}

@test "every failure of check is unknown, on standard output, unless something is critical" {
	send -q "$q" x
	run -3 --separate-stderr queue check "$q" --max-ready many
	[[ $output == 'QUEUE UNKNOWN - --max-ready=many: '* && -z $stderr ]]
	run -3 queue check
	run -3 queue check "$q" -u amqp://127.0.0.1:1 -W 0.5
	[[ $output == "QUEUE UNKNOWN - $q: ready unknown, consumers unknown; cannot connect to 127.0.0.1:1"* ]]
	run -3 queue check -J "$q" --password-command 'echo wrong'
	[[ $output == '{"status":"unknown","queues":[{'*'}],"reason":"'*'"}' ]]
	run -3 queue check "$q" --max-unacked 5
	[[ $output == "QUEUE UNKNOWN - $q: ready 1, consumers 0, unacked unknown; "*'nothing listens there'*"'$q.unacked'=U;;5;0" ]]
	run -2 queue check "$q" --max-unacked 5 --max-ready 0
	spawn_proxy --silence 50.11
	run -3 queue check "$q" -W 3 -u "$through$vhost"
	[[ $output == *'; the broker did not answer within 3 s | '* ]]
}

@test "--drained waits for a classic queue's unacknowledged messages, which check counts at once" {
	need_management
	queue declare --queue-type classic "$q"
	queue wait --drained "$q"
	hold_three "$q"
	run -2 queue check "$q" --max-unacked 2
	[[ $output == "QUEUE CRITICAL - $q: ready 0, consumers 1, unacked 3 (max 2) | "* ]]
	queue check "$q" --max-unacked 3 --min-consumers 1
	run -1 queue wait --drained -W 3 "$q"
	[ "$output" = "queue wait: timed out after 3 s: queue '$q' still has 3 unacknowledged messages" ]
	spawn drained queue wait --drained "$q"
	touch finish
	expect_status 0 drained
}

@test "--drained does not believe a quorum queue's stale zero" {
	need_management
	queue declare --queue-type quorum "$q"
	await 60 check_says 'unacked 0' "$q" --max-unacked 0
	hold_three "$q"
	spawn drained queue wait --drained -W 180 "$q"
	await 60 check_says 'unacked 3' "$q" --max-unacked 0
	run -1 gone "$drained_pid"
	touch finish
	expect_status 0 drained 180
}

@test "statistics that are absent or never change are not an answer" {
	queue declare q
	for behaviour in zeroed absent frozen stateless partial; do
		use_mock "$behaviour"
		run -69 queue wait --drained -W 2 q
		[ "$output" = "queue wait: timed out after 2 s: the management API has no fresh statistics for queue 'q'; they take up to 15 s, and must not be disabled" ]
	done
	use_mock sampled
	queue wait --drained q
	[ "$(grep -c ^/sampled/ mock.out)" -eq 4 ]
	use_mock absent
	run -3 queue check q --max-unacked 0
	[[ $output == *'unacked unknown (the broker has no statistics for the queue yet, or they are disabled) | '* ]]
	use_mock minority
	run -3 queue check q --max-unacked 0
	[[ $output == *'ready unknown, consumers unknown, unacked unknown (the queue is down or has no quorum) | '* ]]
}

@test "--drained needs the API and a queue that can drain" {
	queue declare --queue-type stream "$q"
	run -69 queue wait --drained "$q"
	[[ $output == *'nothing listens there'* ]]
	need_management
	run -78 queue wait --drained "$q"
	[ "$output" = "queue wait: queue '$q' is a stream, which keeps its messages and never drains" ]
	run -3 queue check "$q" --max-unacked 0
	[[ $output == *'(the broker reports neither unacknowledged messages nor ages for a stream)'* ]]
	run -3 queue check "$q" --min-consumers 1
	[[ $output == *"consumers unknown (AMQP does not count a stream's consumers)"* ]]
	send -q "$q" x
	queue wait --messages 1 "$q"
	run -3 queue check "$q" --min-consumers 1
}

@test "the age is that of the first message's timestamp, and unknown without one" {
	need_management
	for name in old plain future empty; do queue declare --queue-type classic "$q.$name"; done
	queue declare --queue-type quorum "$q.quorum"
	for name in old quorum; do publish_pika '' "$q.$name" x "{\"timestamp\": $(($(date +%s) - 3600))}"; done
	publish_pika '' "$q.future" x "{\"timestamp\": $(date +%s)000}"
	publish_pika '' "$q.plain" x
	run -0 queue check "$q.empty" --max-age 0
	await 60 check_says 'QUEUE OK' "$q.old" --max-age 2h
	run -2 queue check "$q.old" --max-age 30m
	[[ $output =~ ", age 3"[6-9]..'s (max 1800s) | '.*"'$q.old.age'=3"...'s;;1800;0'$ ]]
	await 60 check_says "age unknown (the first message's timestamp is in the future)" "$q.future" --max-age 2h
	await 60 check_says 'age unknown (the broker reports ages only for classic queues)' "$q.quorum" --max-age 2h
	run -3 queue check "$q.plain" --max-age 2h
	[[ $output == *'(the first message has no timestamp, or the statistics do not have it yet)'* ]]
}
