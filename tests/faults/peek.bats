#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Looking at a queue that is already in trouble makes nothing worse: a long one, a full one, one with a poison message.
# shellcheck disable=SC2016,SC2030,SC2031,SC2086,SC2154 # code for other shells; variables of tests, run and spawn; words
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=peek_$BATS_TEST_NUMBER
	export XDG_STATE_HOME=$PWD/state
}

# The work that the process of a classic queue has done, in Erlang's unit, which does not depend on the load.
reductions() {
	"$broker" ctl eval "{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"${VHOST:-/}\">>, queue, <<\"$q\">>)),
		element(2, process_info(amqqueue:get_pid(Q), reductions))."
}

@test "requeuing many messages costs a classic queue linear work" {
	need_control ctl
	queue declare --queue-type classic "$q"
	seq 8000 | send -l -q "$q" --transient
	before=$(reductions)
	[ "$(receive -q "$q" --peek -p 8000 | wc -l)" -eq 8000 ]
	[ "$(receive -q "$q" --peek --count-by routing-key)" = "8000	$q" ]
	move --filter .=0 -e amq.direct "$q"
	await_depth 60 8000 "$q"
	used=$(($(reductions) - before))
	echo "$used reductions"
	[ "$used" -lt $((3 * 8000 * 2500)) ]
	receive -q "$q" --until-empty | cmp - <(seq 8000)
}

@test "many peeks leave a classic queue as it is" {
	queue declare --queue-type classic "$q"
	seq 3 | send -l -q "$q"
	for _ in {1..23}; do receive -q "$q" --peek -c 1 2>&1; done | uniq | diff - <(echo 1)
	receive -q "$q" --until-empty | diff - <(seq 3)
}

# A quorum queue accepts a few messages beyond its length, and more when it is given some back.
overfill() { # OPTION...
	queue declare --queue-type quorum --max-length 10 --overflow reject-publish "$@" "$q"
	seq 10 | send -l -q "$q"
	spawn holder worker -q "$q" -p 10 -- sleep 600
	await_depth 60 0 "$q"
	seq 11 20 | send -l -q "$q"
	kill -KILL "$holder_pid"
	await_depth 60 20 "$q"
}

# The queue and the saved envelopes together have every message.
expect_all() {
	receive -q "$q" --until-empty --delivery-limit -1 >got
	for file in state/rmq-tools/*.jsonl; do
		[ ! -e "$file" ] || send -J --restore -f "$file"
	done
	receive -q "$q" --until-empty --delivery-limit -1 >>got
	sort -nu got | diff - <(seq 20)
}

# bats test_tags=oldbroker
@test "peeks at a full quorum queue save what they may drop" {
	overfill --delivery-limit 2
	for n in {1..5}; do
		run receive -q "$q" --peek -c 3 --delivery-limit 2
		echo "$status $output" >"log.$n"
	done
	if limits_classic; then
		grep "^receive: cannot copy message '.*' to the end of queue '$q', nor 2 more: the queue is full or unavailable; requeuing them, although the delivery limit may drop them$" log.1
		run ! grep 'saved a backup' log.1
		files=("$PWD"/state/rmq-tools/rescued-*.jsonl)
		grep -F "with a login that may publish to amq.default, and run: send -J --restore -f ${files[0]}" log.*
		[ "$(awk '/^receive: saved a backup of / { saved += $6 } END { print saved }' log.5)" = 3 ]
		[ "$(stat -c %a "${files[0]}")" = 600 ]
		run ! grep '^0 ' log.*
	fi
	expect_all
}

@test "a filter and a dry run on a full quorum queue save what they may drop" {
	for options in "--filter .=0" --dry-run; do
		q=$q.x
		rm -rf state
		overfill --delivery-limit 1
		run move $options --prefetch 3 --delivery-limit 1 -e amq.direct "$q"
		expect_all
	done
}

# bats test_tags=oldbroker
@test "a worker holds a message near the delivery limit while a full queue rejects its copy" {
	limits_classic || skip "this broker does not count basic.nack"
	overfill --delivery-limit 1
	spawn w worker -q "$q" -p 1 --delivery-limit 1 --exit-map 1=nack-requeue -- false
	await_log "queue '$q' is full or unavailable; holding the messages near its delivery limit until it accepts their copies" w.err 60
	kill -TERM "$w_pid"
	await_end "$w_pid" 60
	expect_all
}

# bats test_tags=oldbroker
@test "a backup that cannot be written is reported" {
	limits_classic || skip "this broker does not count basic.nack"
	overfill --delivery-limit 1
	run -75 bash -c 'ulimit -f 0; receive -q "$0" --peek -c 1 --delivery-limit 1 2>&1 | cat; exit "${PIPESTATUS[0]}"' "$q"
	[[ $output == *"receive: cannot save a backup of 1 message: File too large"* ]]
}

# Messages 1 to 5; the third closes each connection that gets it, on 4.3 by itself and otherwise through a proxy.
poison() { # OPTION...
	queue declare "$@" "$q"
	seq 2 | send -l -q "$q"
	if limits_classic; then
		send -q "$q" POISON
		[ -n "${through:-}" ] || spawn_proxy --poison POISON
		url=$through$vhost
	else
		/usr/bin/python3 "$tests/faults/amqp10.py" "$q" POISON
		url=$AMQP_URL
	fi
	seq 4 5 | send -l -q "$q"
}

# bats test_tags=oldbroker
@test "a peek, a dry run and a move stop after three closes without progress" {
	for type in quorum classic; do
		for command in "receive --peek -q" "move --dry-run -e amq.direct" "move --filter .=5 -e amq.direct"; do
			q=$q.x
			poison --queue-type $type
			AMQP_URL=$url run -75 $command "$q"
			[[ $output == *"stopped reading queue '$q' after three lost connections without progress, because a message may be the cause and each attempt can use up the delivery limit: "*INTERNAL_ERROR* ]]
			await_depth 60 5 "$q"
		done
	done
}

# bats test_tags=oldbroker
@test "the neighbours of a poison message reach a receiver and a worker" {
	base=$q
	for name in receive worker; do
		q=$base.$name
		poison --queue-type quorum --delivery-limit 3
		command=
		[ $name = receive ] || command="-- awk 1"
		AMQP_URL=$url spawn $name $name -q "$q" -p 10 $command
	done
	for name in receive worker; do
		await 120 eval '[ "$(sort -u $name.out | xargs)" = "1 2 4 5" ]'
		grep -q '; taking one message at a time, in case one of them is the cause' $name.err
	done
}

# bats test_tags=oldbroker
@test "the dead-letter queue of --setup is examined without a warning, unlike another of such a name" {
	worker --setup -q "$q"
	declare_queue "$q.old.dead" '{"x-queue-type": "quorum", "x-delivery-limit": 1000000}'
	for name in "$q.dead" "$q.old.dead"; do
		send -q "${name%.dead}" 1
		run -1 worker -q "${name%.dead}" --attempts 1 -c 1 false
		[ "$(receive -q "$name" --peek 2>&1)" = 1 ]
		run -0 move --filter .=0 -e amq.direct "$name"
		[[ $output != *warning* ]]
	done
	queue declare --queue-type quorum --delivery-limit 3 "$q.own.dead"
	send -q "$q.own.dead" 1
	run -0 receive -q "$q.own.dead" --peek
	! limits_classic || [[ $output == *"counts each requeue"* ]]
}

# The message of a lost connection does not come back to it, like one that a cut-off node still holds.
loses_sight() { # STATUS PROGRAM ARG...
	local until_taken='touch judging; until [ -s taken ]; do sleep 0.1; done; cat' hold
	if [ "$2" = worker ]; then hold=(-- sh -c "$until_taken"); else hold=(--transform "sh -c '$until_taken'"); fi
	rm -f judging taken
	send -q "$q" 1
	spawn_proxy
	spawn peek "${@:2}" -u "$through$past$vhost" "${hold[@]}"
	await 60 test -e judging
	kill -STOP "$peek_pid"
	kill -KILL "$proxy_pid"
	receive -q "$q" -c 1 -W 60 >taken
	kill -CONT "$peek_pid"
	expect_status "$1" peek 60
}

@test "a peek that misses messages after a lost connection says so, 75" {
	loses_sight 75 receive -q "$q" --peek
	grep -Fx "receive: the peek is incomplete: the connection was lost, and queue '$q' has not redelivered all messages; try again" peek.err
}

@test "a move that misses messages after a lost connection says so, 75" {
	loses_sight 75 move -e amq.direct --target-url "$AMQP_URL" "$q"
	grep -Fx "move: cannot tell whether queue '$q' is empty: the connection was lost, and 1 message did not come back; try again in two minutes" peek.err
}

@test "--until-empty warns if nothing is redelivered after a lost connection" {
	for program in receive worker; do
		loses_sight 0 "$program" -q "$q" --until-empty
		grep -Fx "$program: warning: nothing was redelivered after the lost connection; messages that it held may return to the queue within a minute or two" peek.err
	done
}

@test "peeks keep the messages of a quorum queue whose name leaves no room for its type in a refusal" {
	q=$q$(printf 'x%.0s' {1..200})
	queue declare --queue-type quorum --delivery-limit 2 "$q"
	send -q "$q" 1
	for _ in {1..5}; do [ "$(receive -q "$q" --peek --delivery-limit 2)" = 1 ]; done
}
