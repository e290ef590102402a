# SPDX-License-Identifier: MIT
# Streams while the reader, or the broker, is killed: nothing is missed, and little comes twice.
# bats file_tags=slow

# Assigned in broker.bash and by spawn.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../broker

RANDOM=$RMQ_SEED

setup_file() { new_vhost; }
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=stream_kill_$BATS_TEST_NUMBER
	declare_queue "$q" '{"x-queue-type": "stream"}'
}
teardown() {
	end_spawned
	if [ -n "$killed" ]; then
		"$broker" start >/dev/null 3>&-
	fi
}

killed=

# Whole lines alone: a kill may have torn the last one.
whole_lines() { # FILE...
	local file
	for file; do sed -n '/^[0-9]\{6\}$/p' "$file"; done
}

duplicates() { whole_lines "$@" | awk 'seen[$0]++' | wc -l; } # FILE...
has_lines() { [ "$(wc -l <"$2")" -ge "$1" ]; }                # N FILE

@test "readers are killed, and the last one completes what they have" {
	local i wait
	seq 100000 139999 | send -q "$q" -l
	for i in 0 1 2 3 4 5; do
		spawn "r$i" receive -q "$q" --checkpoint state -p 50
		await 20 test -s "r$i.out"
		wait=$((RANDOM % 300))
		sleep "$(printf '0.%03d' "$wait")"
		kill -KILL "${spawned[-1]}"
		wait "${spawned[-1]}" 2>/dev/null || true
	done
	receive -q "$q" --checkpoint state --until-empty >rest
	whole_lines r*.out rest | sort -u | cmp - <(seq 100000 139999)
	for i in r*.out rest; do whole_lines "$i" | sort -cu; done
}

# The checkpoint is saved once a second.  Each reader has printed more than two seconds' worth.
@test "a killed reader leaves less than two seconds of its output to repeat" {
	local i
	seq 100000 100999 | send -q "$q" -l
	for i in 0 1; do
		spawn "r$i" receive -q "$q" --checkpoint state --rate 100
		await 20 has_lines 250 "r$i.out"
		kill -KILL "${spawned[-1]}"
		wait "${spawned[-1]}" 2>/dev/null || true
	done
	receive -q "$q" --checkpoint state --until-empty >rest
	whole_lines r*.out rest | sort -u | cmp - <(seq 100000 100999)
	[ "$(duplicates r0.out r1.out)" -lt 200 ]
	[ "$(duplicates r1.out rest)" -lt 200 ]
}

# One in ten fits, and they are printed so slowly that no reader comes to the end before it is killed.
@test "readers with a filter and a rate are killed, and all that fits is there" {
	local reader n=0
	seq 100000 119999 | sed "s/.*\(.\)\$/{\"payload\": \"&\", \"properties\": {\"headers\": {\"last\": \"\1\"}}}/" |
		send -q "$q" -J
	for reader in receive 'receive_logs -e amq.fanout' receive; do
		touch state.before
		# shellcheck disable=SC2086 # a program and its options
		spawn "f$((++n))" $reader -q "$q" --checkpoint state --filter last=7 --rate 50 -F '%s\n'
		await 20 test -s "f$n.out"
		await 20 went_on
		kill -KILL "${spawned[-1]}"
		wait "${spawned[-1]}" 2>/dev/null || true
		cp state state.before
	done
	receive -q "$q" --checkpoint state --filter last=7 --until-empty >rest
	[ "$(head -n 1 rest)" -gt 100007 ]
	whole_lines f*.out rest | sort -u | cmp - <(seq 100007 10 119999)
	[ "$(duplicates f*.out rest)" -le $((3 * 50)) ] # a second for each kill, which closely followed a checkpoint
}

went_on() {
	grep -q '"offset"' state && ! cmp -s state state.before
}

# bats test_tags=harm
@test "the broker is killed, and a reader of what is new goes on where it was" {
	need_control kill start
	spawn recv receive --chat=always -q "$q" --offset next -F '%s\n'
	await_log 'Waiting for messages' recv.out
	seq 100000 100099 | send -q "$q" -l
	await_log '^100099$' recv.out
	age_queues
	killed=1
	"$broker" kill
	"$broker" start >/dev/null 3>&-
	killed=
	# Published before the reader is there again, or after: it makes no difference.
	seq 100100 100199 | send -q "$q" -l --wait
	await_log '^100199$' recv.out 60
	kill "$recv_pid"
	expect_status 0 recv
	whole_lines recv.out | cmp - <(seq 100000 100199)
	run ! grep 'were not received' recv.err
}
