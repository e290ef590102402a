#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A scan asks for what its link can deliver, and ends although its queue keeps growing.
# shellcheck disable=SC2016,SC2030,SC2031,SC2086,SC2154 # code for other shells; words; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_link_$BATS_TEST_NUMBER
	t=$q.target
	queue declare "$t"
}

fill() { # TYPE COUNT [BYTES [OPTION...]]
	queue declare --queue-type="$1" "${@:4}" "$q"
	seq -f "%0${3:-1}.0f" "$2" | send -l -q "$q" -H k=1
}

# Drains the queue, and prints how many of its messages had been delivered before.
touched() { receive -q "$q" -c "$1" -W 60 -F '%d\n' | grep -c true; } # COUNT

# Sends without a pause that could pass for the end of the queue.
publish_steadily() { # [RATE]
	spawn publisher bash -c 'exec send -l --transient "$@" < <(yes new)' send -q "$q" --rate "${1:-200}"
}

@test "a peek whose first message matches asks for no other" {
	spawn_proxy --rate 125000
	for type in quorum classic; do
		q=$q.$type
		fill $type 100 20000
		[ "$(receive -u "$through$vhost" -q "$q" --peek --filter k=1 -c 1 -F %S)" = 20000 ]
		[ "$(touched 100)" -eq 1 ]
	done
}

# bats test_tags=slow
@test "21 such peeks at 1 Mbit/s leave all messages of 100 kB" {
	fill quorum 100 100000
	spawn_proxy --rate 125000
	for _ in {1..21}; do receive -u "$through$vhost" -q "$q" --peek --filter k=1 -c 1 >/dev/null; done
	[ "$(receive -q "$q" -c 100 -W 60 | sed 's/^0*//' | sort -n)" = "$(seq 100)" ]
}

# bats test_tags=slow
@test "a scan that is stopped on a thin link has asked for a few seconds of it" {
	spawn_proxy --rate 125000
	for command in "receive --peek --until-empty -q" "move --filter k=2 -e amq.direct" "expect -q"; do
		q=$q.x
		fill quorum 100 100000
		AMQP_URL=$through$vhost spawn scan $command "$q"
		await 60 eval '[ "$(depth "$q")" -lt 99 ]'
		kill -TERM "$scan_pid"
		await_end "$scan_pid" 60
		run ! grep 'the connection ended' scan.err
		[ "$(touched 100)" -lt 30 ]
	done
}

# bats test_tags=slow
@test "a small first message makes no large page, so peeks with a time limit leave all messages" {
	fill quorum 1 100 --arg x-delivery-limit:int=2
	seq -f %0100000.0f 2 100 | send -l -q "$q"
	spawn_proxy --rate 125000
	for _ in 1 2 3; do
		run -1 receive -u "$through$vhost" -q "$q" --peek --until-empty -W 3 --delivery-limit 2 -F '%S\n'
	done
	receive -q "$q" -c 100 -W 60 -F '%d %s\n' | sed 's/ 0*/ /' >all
	[ "$(grep -c true all)" -lt 30 ]
	cut -d ' ' -f 2 all | sort -n | diff - <(seq 100)
}

# Starts a command on a queue of its own. The second message takes 40 s to arrive.
start_long_page() { # NAME COMMAND...
	q=$q.$1 fill quorum 1
	head -c 5000000 /dev/zero | send -q "$q.$1" -
	AMQP_URL=$through$vhost spawn "$@" "$q.$1"
	await_depth 60 0 "$q.$1"
}

# bats test_tags=slow
@test "only a second signal abandons a quorum queue's messages while they are arriving" {
	notice='waiting for messages that are still arriving, which a quorum queue could otherwise drop; a second signal abandons them'
	spawn_proxy --rate 125000
	start_long_page timed receive --peek --until-empty -F '' -W 8 -q
	start_long_page peek receive --peek --until-empty -F '' -q
	start_long_page move move --filter k=2 -e amq.direct
	start_long_page expect expect -W 90 -q
	start_long_page twice receive --peek --until-empty -F '' -q
	kill -TERM "$peek_pid" "$move_pid" "$expect_pid" "$twice_pid"
	await 60 grep -q "$notice" twice.err
	kill -TERM "$twice_pid"
	await 60 grep -q 'interrupted again' twice.err
	for name in timed peek move expect; do
		pid=${name}_pid
		await_end "${!pid}" 120
		grep -q "$notice" $name.err
		run ! grep 'the connection ended' $name.err
		await_depth 60 2 "$q.$name"
	done
}

# bats test_tags=slow
@test "a stopped consumer waits for arriving messages that are at their delivery limit" {
	spawn_proxy --rate 125000
	for command in receive worker; do
		q=$q.x
		fill quorum 20 100000 --arg x-delivery-limit:int=1
		spawn holder worker -q "$q" -p 20 sleep 60
		await_depth 60 0 "$q"
		kill -KILL "$holder_pid"
		await_depth 60 20 "$q"
		[ $command = worker ] && job='cat' || job=
		spawn $command $command -u "$through$vhost" -q "$q" -p 20 --delivery-limit 1 $job
		pid=${command}_pid
		await 60 test -s $command.out
		kill -TERM "${!pid}"
		await_end "${!pid}" 120
		await_depth 60 $((20 - $(tr -d '\n' <$command.out | wc -c) / 100000)) "$q"
	done
}

# bats test_tags=slow
@test "a quorum queue keeps its order after many pages" {
	fill quorum 36 140000
	receive -q "$q" --peek --judge 'sleep 1.1' >/dev/null
	await_depth 60 36 "$q"
	receive -q "$q" -c 36 -W 60 | sed 's/^0*//' | diff - <(seq 36)
}

@test "a scan that loses its connection while it stops is 75" {
	fill quorum 3
	for command in "receive --peek -q" "move --dry-run"; do
		rm -f proxy.out
		# The text is basic.cancel-ok, up to the length of its tag.
		spawn_proxy --poison $'\x1f\x04c0.1'
		[[ $command == move* ]] && target=$t || target=
		run -75 $command "$q" $target -c 1 -u "$through$vhost"
		[[ $output == *"the connection ended before its messages were requeued; a quorum queue counts that, and drops those at its delivery limit"* ]]
	done
}

@test "a peek that loses a quorum queue's messages with its broker is 75, not 69" {
	fill quorum 3
	spawn_proxy
	spawn peek receive --peek -q "$q" -u "$through$vhost" --retry-time 1 --judge "sh -c 'touch held; exec sleep 60'"
	await 60 test -e held
	kill -KILL "$proxy_pid"
	expect_status 75 peek
	grep 'the connection ended before its messages were requeued' peek.err
}

@test "a peek ends beside a steady publisher, also when it is repeated" {
	for type in classic quorum; do
		q=$q.$type
		fill $type 200
		publish_steadily
		for _ in 1 2; do
			timeout 60 receive -q "$q" --peek --until-empty >seen
			grep -vx new seen | diff - <(seq 200)
		done
		end_spawned
	done
}

@test "a filtered move ends beside a steady publisher" {
	for type in classic quorum; do
		q=$q.$type
		fill $type 200
		publish_steadily
		timeout 60 move --filter 'body~*0' "$q" "$t"
		end_spawned
		receive -q "$t" --until-empty | diff - <(seq 10 10 200)
	done
}

@test "a scan leaves out what arrives after its start" {
	fill classic 5
	receive -q "$q" --peek --judge "sh -c 'grep -qx 1 || send -u $AMQP_URL -q $q new'" | diff - <(seq 5)
}

# bats test_tags=slow
@test "a scan that never catches up with messages of a higher priority ends, and says that it may be incomplete" {
	for command in "receive --peek --until-empty -q" "move -e amq.direct"; do
		q=$q.x
		fill classic 30 1 --max-priority 5
		run -0 "$tests/helpers/arrivals.py" "seq 3000 | send -l -q $q --priority 3" $command "$q" --filter k=2
		[[ $output == *"warning: the scan of queue '$q' may be incomplete: new messages kept arriving, and can overtake older ones of a lower priority"* ]]
	done
}

# Since RabbitMQ 4.3, a message without a priority overtakes those of priority 1.
# bats test_tags=slow,oldbroker
@test "arrivals without a priority hide no older message of a low priority" {
	spawn_proxy --delay 0.024
	rm proxy.out
	AMQP_URL=$through$vhost spawn_proxy --rate 1250000
	for command in peek move; do
		q=$q.x
		fill quorum 2900 1000
		seq -f 'low%.0f' 100 | send -l -q "$q" --priority 1
		publish_steadily 50
		if [ $command = peek ]; then
			receive -u "$through$vhost" -q "$q" --peek --until-empty >seen
		else
			move -u "$through$vhost" --filter 'body~low*' "$q" "$t"
			receive -q "$t" --until-empty >seen
		fi
		kill "$publisher_pid"
		[ "$(grep -c low seen)" -eq 100 ]
	done
}

@test "arrivals with a higher priority hide no older message" {
	queue declare --queue-type classic --max-priority 5 "$q"
	seq 100 | send -l -q "$q"
	receive -q "$q" --peek --judge "sh -c '! grep -qx [2-4] || send -u $AMQP_URL -q $q --priority 3 new'" >seen
	grep -vx new seen | diff - <(seq 100)
}

@test "each of several queues has its own limit and end" {
	fill quorum 100
	seq 3 | send -l -q "$t"
	run -0 --separate-stderr receive -q "$q" -q "$t" --peek -p 70 --delivery-limit 20
	[ "${#lines[@]}" -eq 73 ]
	[ "$stderr" = "receive: queue '$q' has 30 more messages; raise --prefetch to examine more" ]
}

@test "the pages of a scan are not taken for other consumers" {
	fill quorum 100
	[ "$(receive -q "$q" --peek --count-by k --delivery-limit 20 2>&1)" = $'100\t1' ]
}

@test "a peek pages through a quorum queue as its single active consumer" {
	queue declare --queue-type quorum --single-active-consumer "$q"
	seq 100 | send -l -q "$q"
	receive -q "$q" --peek | diff - <(seq 100)
}

# bats test_tags=slow
@test "a peek that -W cuts short says how many it left out" {
	fill classic 100
	run -1 --separate-stderr receive -q "$q" --peek --rate 2 -W 4
	[ "${stderr_lines[0]}" = "receive: the peek ended early and left out $((100 - ${#lines[@]})) messages of queue '$q'" ]
	q=$q.stream
	fill stream 100
	run -1 --separate-stderr receive -q "$q" --peek --offset first --rate 2 -W 4
	[ "${stderr_lines[0]}" = "receive: the peek ended early; queue '$q' may have more messages" ]
}

# bats test_tags=slow
@test "a user's channel limit is named, and makes no duplicates" {
	need_control ctl
	add_guest rmq-test-few_channels
	"$broker" ctl set_user_limits rmq-test-few_channels '{"max-channels": 5}'
	for type in classic quorum; do
		q=$q.$type
		fill $type 9000
		run -0 move -u "$guest_url" --filter 'body~*0' --delivery-limit -1 "$q" "$t"
		[[ $output == "move: warning: continuing with fewer channels because of a channel limit: "*"limit of "*5* ]]
		[[ $output != *lost* ]]
		receive -q "$t" --until-empty | cmp - <(seq 10 10 9000)
		await_depth 60 8100 "$q"
		drop "$q"
	done
	delete_guest rmq-test-few_channels
}
