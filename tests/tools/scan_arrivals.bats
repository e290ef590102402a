# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A scan leaves later arrivals alone, finds the old messages that they overtake, and does not warn without a reason.
# shellcheck disable=SC2016,SC2030,SC2031,SC2086,SC2154 # code for other shells; words; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_arrivals_$BATS_TEST_NUMBER
}

kinds=(--queue-type=classic '--queue-type=classic --max-priority=9' --queue-type=quorum)

# Runs a scan of $q. The messages new1, new2, ... arrive just after its start.
with_arrivals() { # COUNT SEND-OPTIONS SCAN...
	"$tests/helpers/arrivals.py" "seq -f new%.0f $1 | send -l -q $q $2" "${@:3}" "$q" --delivery-limit 20 2>&1
}

peek='receive --peek --until-empty -q'

# Sends the numbers up to COUNT, with the priorities LOWEST to 9 in turn.
send_mixed() { # COUNT LOWEST
	seq "$1" | jq -c "{payload: tostring, properties: {priority: ($2 + . % (10 - $2))}}" | send -J -q "$q"
}

# A quorum queue's last count can overtake the deliveries of arrivals, and then leaves those out.
discarded_and_left_50() { # COUNT
	local summary="^move: discarded $1 messages of queue '$q'; ([0-9]+) still ready and not examined\$"
	[[ ${lines[0]} =~ $summary && ${lines[1]} == 'move: saved a backup; '* && ${#lines[@]} -eq 2 ]]
	[[ ${BASH_REMATCH[1]} -eq 50 || ($kind == *quorum && ${BASH_REMATCH[1]} -lt 50) ]]
}

@test "a peek prints no later arrival, and a repeated one every old message" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		fill "$q" 100 $kind
		with_arrivals 50 '' $peek | diff - <(seq 100)
		await_depth 30 150 "$q"
		with_arrivals 50 '' $peek >again
		diff again <({ seq 100; seq -f new%.0f 50; seq -f new%.0f 50; } | head -n "$(wc -l <again)")
		[ "$(wc -l <again)" -ge 150 ]
	done
}

# bats test_tags=core
@test "a filtered discard deletes only what its dry run showed" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		fill "$q" 100 $kind
		[ "$(move --dry-run --discard --filter 'body~*1' "$q" | wc -l)" -eq 10 ]
		await_depth 30 100 "$q"
		run -0 with_arrivals 50 '' move --discard --filter 'body~*1'
		discarded_and_left_50 10
		await_depth 30 140 "$q"
	done
}

@test "each summary of a move says how many messages were still ready" {
	fill "$q" 100 --queue-type=classic
	queue declare "$q.target"
	run -0 with_arrivals 7 '' move -v --dry-run --filter body=1 -e amq.fanout
	[[ $output == *"would-move=1 unmatched=99 without-origin=0 still-ready=7" ]]
	await_depth 30 107 "$q"
	run -0 with_arrivals 5 '' move -v --filter body=1 --routing-key "$q.target" -e ''
	[[ $output == *"unmatched=106 without-origin=0 in-doubt=0 still-ready=5" ]]
}

@test "a filter that selects every message selects no later arrival" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		fill "$q" 100 $kind
		run -0 with_arrivals 50 '' move --discard --filter 'body~*'
		discarded_and_left_50 100
		receive -q "$q" -c 50 -W 60 | sort -V | diff - <(seq -f new%.0f 50)
	done
}

# bats test_tags=slow
@test "jobs that park themselves again during a filtered move run once" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		fill "$q.failed" 1000 $kind
		queue declare "$q"
		spawn worker worker -q "$q" -P 4 -- sh -c 'read -r n; echo "$n" >>"$0"; send -u "$1" -q "$0.failed" "$n"' "$q" "$AMQP_URL"
		run -0 move --filter 'body~*0' --rate 50 --delivery-limit 20 "$q.failed" "$q"
		[ -z "$output" ]
		await_depth 60 1000 "$q.failed"
		sort -n "$q" | diff - <(seq 10 10 1000)
		end_spawned
	done
}

@test "a flood of arrivals in a classic queue is neither touched nor warned of" {
	fill "$q" 300 --queue-type=classic
	with_arrivals 3000 '' $peek | diff - <(seq 300)
	[ "$(receive -q "$q" -c 3300 -W 60 -F '%d\n' | grep -c true)" -eq 300 ]
}

@test "arrivals are left out if all messages have the same priority" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		queue declare $kind "$q"
		seq 100 | send -l -q "$q" --priority 7
		with_arrivals 50 '--priority 7' $peek | diff - <(seq 100)
	done
}

@test "a queue that ignores its mixed priorities shows every old message first" {
	for lowest in 0 3; do
		q=$q.x
		queue declare --queue-type=classic "$q"
		send_mixed 1000 $lowest
		with_arrivals 50 "--priority $lowest" $peek >seen
		diff seen <({ seq 1000; seq -f new%.0f 50; } | head -n "$(wc -l <seen)")
		[ "$(wc -l <seen)" -ge 1000 ]
	done
}

# bats test_tags=slow
@test "no priority of the arrivals hides an old message of any priority" {
	for kind in "${kinds[@]}"; do
		for priority in '' --priority={0,3,9}; do
			q=$q.x
			queue declare $kind "$q"
			send_mixed 30 0
			seq 31 130 | send -l -q "$q" --priority 8
			with_arrivals 300 "$priority" $peek | grep -v '^new' | sort -n | diff - <(seq 130)
		done
	done
}

# bats test_tags=slow
@test "expired messages do not let arrivals of a higher priority hide old ones" {
	for scan in "$peek" 'move --discard=seen --filter body=old'; do
		q=$q.x
		queue declare --queue-type=classic --max-priority=9 "$q"
		seq 5000 | jq -c '{payload: "old", properties: ({priority: 1} + if . % 100 == 50 then {expiration: "1"} else {} end)}' |
			send -J -q "$q"
		# An endless publisher would outrun the scan on a busy machine, and the scan would rightly give up.
		spawn publisher bash -c 'exec send -l "$@" < <(yes new | head -n 900)' send -q "$q" --rate 200 --priority 5
		await 30 holds 5001 "$q"
		${scan/ / --rate 2000 } "$q" >>seen
		[ "$(grep -c old seen)" -eq 4950 ]
		end_spawned
		rm seen
	done
}

@test "a holder without a consumer that lets go hides nothing from a peek" {
	fill "$q" 100 --queue-type=classic
	receive -q "$q" --peek -c 80 >/dev/null
	await_depth 30 100 "$q"
	spawn holder /usr/bin/python3 -c 'import os, signal, sys, pika
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
for _ in range(10):
    channel.basic_get(sys.argv[1])
signal.pause()' "$q"
	await_depth 30 90 "$q"
	"$tests/helpers/arrivals.py" "kill -KILL $holder_pid; queue wait --messages 99 $q" $peek "$q" 2>&1 | sort -n |
		diff - <(seq 100)
}

@test "arrivals that fill the prefetch end a scan with a warning" {
	for scan in "$peek" 'move --discard --filter body=x'; do
		q=$q.x
		fill "$q" 10 --queue-type=classic --max-priority=9
		run -0 with_arrivals 100 --priority=5 ${scan/ / -p 50 }
		[[ $output == *"the scan of queue '$q' may be incomplete"* ]]
	done
}

# bats test_tags=slow
@test "messages that another consumer requeues during a scan hide no others" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		fill "$q" 100 $kind
		spawn holder worker -q "$q" -p 20 sleep 60
		await_depth 30 80 "$q"
		"$tests/helpers/arrivals.py" "kill -KILL $holder_pid; queue wait --messages 99 $q" $peek "$q" \
			--delivery-limit 20 2>&1 | sort -n | diff - <(seq 100)
	done
}

# bats test_tags=slow
@test "a scan beside a live publisher and consumer warns only of the consumer" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		queue declare $kind "$q"
		queue declare "$q.target"
		send_mixed 1000 0
		spawn publisher bash -c 'exec send -l "$@" < <(yes new)' send -q "$q" --rate 50 --priority 5
		spawn consumer receive -q "$q" --rate 50
		await 30 test -s consumer.out
		run -0 --separate-stderr $peek "$q" --delivery-limit 20
		[ "$stderr" = "receive: warning: messages that the consumers of queue '$q' are working on were not examined" ]
		run -0 move --filter 'body~*0' --delivery-limit 20 "$q" "$q.target"
		[ "$output" = "move: warning: messages that the consumers of queue '$q' are working on were not examined" ]
		end_spawned
	done
}

# bats test_tags=timing
@test "expect ignores the old messages of every priority, and sees a new one" {
	for kind in "${kinds[@]}"; do
		q=$q.x
		queue declare $kind "$q"
		send_mixed 100 0
		expect -q "$q" --none -W 1 -- true
		await_depth 30 100 "$q"
		expect -q "$q" --filter body=new -W 30 -- send -u "$AMQP_URL" -q "$q" --priority 9 new
	done
}
