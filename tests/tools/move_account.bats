# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move: its lines, its totals and its status agree with each other and with the queues.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy
# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_account_$BATS_TEST_NUMBER
	t=$q.target full=$q.full
	queue declare --queue-type classic "$q"
	queue declare --queue-type classic "$t"
	queue declare --queue-type classic --max-length 0 --overflow reject-publish "$full"
}

bodies() { receive -q "$1" --until-empty; }

# Publishes the numbers from FIRST to LAST, each with the header "to".
addressed() { seq "$3" "$4" | send -l -q "$1" -H "to=$2"; } # QUEUE TO FIRST LAST

# bats test_tags=core,timing
@test "a message that waits for a full queue is the only one that stays, however many pass it" {
	addressed "$q" "$t" 1 20
	addressed "$q" "$full" 21 21
	addressed "$q" "$t" 22 151
	run -75 move --retry-time 2 --routing-key-from to "$q"
	[ "$(bodies "$q")" = 21 ]
	bodies "$t" | cmp - <(seq 151 | grep -vx 21)
}

@test "unmatched messages that are redelivered after a lost connection count once" {
	seq 5 | send -l -q "$q"
	send -q "$q" -H k=a poison
	spawn_proxy --poison poison
	run -0 move -v -u "$through$past$vhost" --target-url "$AMQP_URL" --filter k=a "$q" "$t"
	[[ $output == *INTERNAL_ERROR* ]]
	[[ ${lines[-1]} == 'move: moved=1 '*' unmatched=5 '* ]]
}

@test "messages that wait for a full queue while the source is lost count once" {
	seq 5 | send -l -q "$q"
	send -q "$q" poison
	spawn_proxy --poison poison
	run -75 move -v -u "$through$past$vhost" --target-url "$AMQP_URL" --retry-time 2 "$q" "$full"
	[[ $output == *INTERNAL_ERROR* ]]
	[[ ${lines[-1]} == 'move: moved=0 '*' nacked='[1-6]' '* ]]
	await_depth 30 6 "$q"
}

@test "a message that a filter selects only after a later one is not unmatched" {
	printf '%s\n' '{"order_id":1}' '{"order_id":2}' '{"order":1}' | send -l -q "$q"
	run -0 move --dry-run -v --discard --filter '!.order' "$q"
	[ "${lines[-1]}" = 'move: would-move=2 unmatched=1 without-origin=0' ]
}

@test "--until-done gives 1 if a moved message comes back, and nothing else is left" {
	send -q "$q" x
	run -1 move --until-done -e '' -r "$q" "$q"
	[[ $output == *'move: not done: the run may have left out messages'* ]]
}

@test "new messages that differ only in their last digits are not taken for returning ones" {
	cat >judge <<-END
		read -r word number
		[ "\$number" = 420 ] || send -u '$AMQP_URL' -q '$q' --message-id none "\$word \$((number + 1))"
	END
	send -q "$q" --message-id none 'direct 381'
	run -0 move -c 40 -W 60 --judge 'sh judge' "$q" "$t"
	[ -z "$output" ]
	bodies "$t" | cmp - <(seq -f 'direct %g' 381 420)
}

says() { [[ $output == *"move: "*"$1"* ]]; } # TEXT

@test "each cause gets its line, and the first gives the status" {
	addressed "$q" "$q.missing" 1 1
	addressed "$q" "$full" 2 2
	run -67 move --retry-time 0 --routing-key-from to "$q"
	says "cannot move 1 message of queue '$q': the target queue does not exist"
	says "cannot move 1 message of queue '$q': the target is full"
	seq 55 | send -l -q "$t"
	run -65 move -p 5 --routing-key-from to "$t"
	says "cannot move 5 messages of queue '$t': field 'to' is missing or null"
	says 'the skipped ones fill the prefetch of 5 (see --prefetch); 50 not examined'
	run -67 move -c 5 "$q" "$q.missing"
	[ "${#lines[@]}" -eq 1 ]
}

@test "if each message has its own destination, the error names that of the first returned one" {
	queue declare "$q.origin" --dead-letter-exchange '' --dead-letter-routing-key "$q" --message-ttl 0
	send -q "$q.origin" --message-id m1 one
	await_depth 60 1 "$q"
	queue delete --force "$q.origin"
	run -67 move --retry-time 0 --to-origin "$q"
	says "(message 'm1', sent to queue '$q.origin')"
	addressed "$t" nobody 1 2
	run -67 move --retry-time 0 -e amq.direct --routing-key-from to "$t"
	says ", sent to exchange 'amq.direct' with key 'nobody')"
}

# bats test_tags=timing
@test "the time limit does not hide unroutable messages" {
	seq 50 | send -l -q "$q"
	run -1 move -W 2 --rate 5 -e amq.direct -r nobody "$q"
	says "timed out before all messages of queue '$q' were moved"
	says 'no binding leads to an available queue'
}

@test "a lost last ack gives 75 beside a bad message" {
	fill "$q.gate" 1 --queue-type classic --max-length 1 --overflow reject-publish
	send -q "$q" unaddressed
	addressed "$q" "$q.gate" 1 1
	addressed "$q" "$t" 2 2
	spawn_proxy
	spawn mover move -u "$through$vhost" --target-url "$AMQP_URL" -c 2 --routing-key-from to "$q"
	await_depth 10 1 "$t"
	kill -KILL "$proxy_pid"
	await_end "$proxy_pid"
	queue purge "$q.gate"
	expect_status 75 mover
	grep "field 'to' is missing or null" mover.err
	grep 'cannot tell whether the last acknowledgements arrived: the connection was lost' mover.err
}

# bats test_tags=slow
@test "a signal or the time limit ends the retries for a full queue in time, but --count does not" {
	need_steady_broker
	for name in signal timed; do
		queue declare "$q.$name"
		queue declare "$t.$name"
		addressed "$q.$name" "$t.$name" 1 1
		addressed "$q.$name" "$full" 2 2
		addressed "$q.$name" "$t.$name" 3 502
	done
	addressed "$q.signal" "$q.missing" 503 503
	addressed "$q.signal" "$t.signal" 504 504
	fill "$q.gate" 1 --queue-type classic --max-length 1 --overflow reject-publish
	fill "$q.counted" 1
	seq 5 | send -l -q "$q"
	spawn counted move -c 1 "$q.counted" "$q.gate"
	spawn signal move --routing-key-from to "$q.signal"
	spawn timed move -W 4 --routing-key-from to "$q.timed"
	spawn plain move -W 4 "$q" "$full"
	await_depth 10 502 "$t.signal"
	kill -TERM "$signal_pid"
	for name in signal timed plain; do
		expect_status 75 "$name"
		grep 'the target is full' "$name.err"
		run -1 grep 'cannot tell' "$name.err"
	done
	grep 'moved=502 returned=1 refused=0 nacked=1 .* in-doubt=0' signal.err
	grep "moved=$(depth "$t.timed") returned=0 refused=0 nacked=1 .* in-doubt=0" timed.err
	grep 'moved=0 returned=0 refused=0 nacked=5 .* in-doubt=0' plain.err
	[ "$(bodies "$q.signal" | sort -n)" = $'2\n503' ]
	{ bodies "$q.timed"; bodies "$t.timed"; } | sort -n | cmp - <(seq 502)
	queue purge "$q.gate"
	expect_status 0 counted
}

# bats test_tags=timing
@test "a refused copy is still retried after a signal" {
	fill "$q.gate" 1 --queue-type classic --max-length 1 --overflow reject-publish
	addressed "$q" "$t" 1 1
	addressed "$q" "$q.gate" 2 2
	addressed "$q" "$t" 3 3
	spawn mover move --routing-key-from to "$q"
	await_depth 10 2 "$t"
	kill -TERM "$mover_pid"
	queue purge "$q.gate"
	expect_status 1 mover
	[ "$(depth "$q")" -eq 0 ]
}

# bats test_tags=slow
@test "the numbers in the lines add up to in-doubt" {
	need_steady_broker
	fill "$q.quorum" 200 --queue-type quorum
	spawn_proxy --silence 60.80@3
	run -75 move --target-url "$through$vhost" -W 3 --rate 10 "$q.quorum" "$t"
	[[ $output =~ "cannot tell whether "([0-9]+)" messages went to the target" ]]
	unconfirmed=${BASH_REMATCH[1]}
	[[ $output =~ "got the last "([0-9]+)" acknowledgements" ]]
	[[ ${lines[-1]} == *" in-doubt=$((unconfirmed + BASH_REMATCH[1]))" ]]
}
