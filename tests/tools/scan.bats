# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Commands that select see the whole queue, say what they left out, and keep its order.
# shellcheck disable=SC2154 # stderr and guest_url
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=scan_$BATS_TEST_NUMBER
	t=$q.target
	drop "$q" "$t"
	queue declare "$t"
}

teardown() { end_spawned; }

fill_transient() { # TYPE COUNT
	queue declare --queue-type="$1" "$q"
	seq "$2" | send -l --transient -q "$q"
}

# Moves every tenth of 7,000, which takes several channels.
move_tenth() { # OPTION...
	move --filter 'body~*0' --delivery-limit -1 "$@" "$q" "$t"
	await_depth 30 6300 "$q"
	receive -q "$t" --until-empty | cmp - <(seq 10 10 7000)
	receive -q "$q" --until-empty | cmp - <(seq 7000 | grep -v '0$')
}

@test "a filtered move keeps the order of both queues" {
	local type
	for type in classic quorum; do
		drop "$q"
		fill_transient $type 7000
		move_tenth
	done
}

@test "a filtered move keeps the order within a channel limit" {
	fill_transient quorum 7000
	move_tenth -u "$AMQP_URL?channel_max=3"
}

@test "a user's channel limit, which is not announced, loses nothing" {
	need_control ctl
	fill_transient classic 7000
	add_guest rmq-test-scanner
	"$broker" ctl set_user_limits rmq-test-scanner '{"max-channels": 4}'
	run -0 move -u "$guest_url" --filter 'body=7000' "$q" "$t"
	delete_guest rmq-test-scanner
	await_depth 30 6999 "$q"
	[ "$(get_pika "$t")" = 7000 ]
}

@test "a move that routes each message passes over as many as its dry run" {
	fill_transient classic 3000
	send -q "$q" -H "to=$t" last
	run -65 --separate-stderr move --dry-run --routing-key-from header:to "$q"
	[ "${#lines[@]}" -eq 1 ]
	run -65 move --routing-key-from header:to "$q"
	[ "$(get_pika "$t")" = last ]
}

@test "a scan that stops at its limit says how many it did not examine" {
	fill_transient classic 6000
	run -1 move --filter 'body=6000' -p 4500 "$q" "$t"
	[[ $output == *"the skipped ones fill the prefetch of 4500 (see --prefetch); 1500 not examined"* ]]
	await_depth 30 6000 "$q"
	run -1 receive -q "$q" --peek --filter 'body=6000' -p 4500 -c 1
	[[ $output == *"has 1500 more messages"*"no message matched among those examined" ]]
}

@test "a peek can go beyond 65,535 messages" {
	local type
	for type in classic quorum; do
		fill_transient $type 66000
		run -1 receive -q "$q" --peek --filter 'body~6553[56]' --delivery-limit -1
		[[ $output == *65535*"has 465 more messages"* || $output == *"has 465 more messages"*65535 ]]
		await_depth 60 66000 "$q"
		receive -q "$q" --peek --until-empty --delivery-limit -1 | cmp - <(seq 66000)
		await_depth 60 66000 "$q"
		receive -q "$q" --peek -p 70000 --delivery-limit -1 | cmp - <(seq 66000)
		drop "$q"
	done
}

@test "--peek --until-empty reads a whole stream" {
	fill_transient stream 66000
	receive -q "$q" --peek --until-empty --offset=first | cmp - <(seq 66000)
}

unacknowledged() {
	"$broker" ctl -q list_channels vhost messages_unacknowledged |
		awk -v vhost="$VHOST" '$1 == vhost && $2 > most { most = $2 } END { print most }'
}

@test "a peek does not make the broker load a whole stream at once" {
	local option
	need_control ctl vhosts
	fill_transient stream 20000
	for option in --until-empty '--filter=body~*' --count=20000; do
		spawn peek receive -q "$q" --peek --offset=first --rate 1 "$option"
		await_log '^1$' peek.out
		# Some brokers deliver the rest of a chunk beyond the prefetch.
		await 10 eval '[ "$(unacknowledged)" -lt 10000 ]'
		end_spawned
	done
}

@test "a peek of a stream continues beyond its prefetch, up to its limit" {
	fill_transient stream 80000
	receive -q "$q" --peek --offset=first -c 30000 | cmp - <(seq 30000)
	receive -q "$q" --peek --offset=first --filter 'body~*0' 2>err | cmp - <(seq 10 10 80000)
	[ ! -s err ]
	run -1 sh -c "receive -q $q --peek --offset=first --filter 'body~*' >out 2>err"
	head -n 65535 out | cmp - <(seq 65535)
	[ "$(wc -l <out)" -lt 80000 ]
	grep -q 'may have more messages; add --until-empty' err
}

@test "a peek of a stream combines its acknowledgements" {
	local option
	fill_transient stream 20000
	spawn_proxy --trace trace
	for option in --until-empty --count=20000 '--filter=body~*0' --count-by=routing-key; do
		receive -u "$through$vhost" -q "$q" --peek --offset=first "$option" >out
		grep -q 20000 out
	done
	[ "$(grep -c acked trace)" -lt 8000 ]
}

@test "only a scan takes a prefetch above 65,535" {
	run -64 receive -q "$q" -p 65536
	[[ $output == *"a --prefetch above 65535 needs --peek"* ]]
	run -64 move -p 65536 "$q" "$t"
	[[ $output == *"a --prefetch above 65535 needs a move that selects, as with --filter"* ]]
}
