# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move: a dead letter that is parked in a third queue keeps its history, and returns as it would have before.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { [ -z "${guest_url:-}" ] || delete_guest rmq-test-move_parked; }

# The queue $q gets messages with the key $q.key, and dead-letters them with the key $q.failed.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_parked_$BATS_TEST_NUMBER
	dlq=$q.dlq parked=$q.parked
	queue declare "$dlq"
	queue declare "$parked"
	queue bind "$dlq" amq.direct "$q.failed"
	queue declare --dead-letter-exchange amq.direct --dead-letter-routing-key "$q.failed" "$q"
	queue bind "$q" amq.topic "$q.key"
}

reject() {
	/usr/bin/python3 -c 'import os, sys, pika
with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
    channel = connection.channel()
    channel.basic_reject(channel.basic_get(sys.argv[1])[0].delivery_tag, requeue=False)' "$q"
	await_depth 60 1 "$dlq"
}

dead_letter() { # [OPTION...]
	send -e amq.topic -r "$q.key" --message-id none --timestamp 2026-11-23 "$@" x
	reject
}

# Prints what another client gets from the queue.
take() { peer get-json "$1"; } # QUEUE

@test "a parked dead letter returns as it would from the dead-letter queue" {
	local back direct
	queue declare "$q.again"
	for back in '--to-origin QUEUE' '--to-origin=exchange QUEUE' "QUEUE $q"; do
		dead_letter
		eval "move ${back/QUEUE/$dlq}"
		direct=$(take "$q")
		[[ $direct == *"\"routing_key\": \"$q.key\""* && $direct != *death* ]]
		dead_letter
		run -0 move "$dlq" "$parked"
		[ -z "$output" ]
		move "$parked" "$q.again"
		eval "move ${back/QUEUE/$q.again}"
		diff <(echo "$direct") <(take "$q")
	done
}

@test "a parked message has the dead-letter key, and its history where the broker does not look" {
	dead_letter
	move "$dlq" "$parked"
	take "$parked" >message
	[ "$(json 'it["routing_key"]' message)" = "\"$q.failed\"" ]
	[ "$(json '[name for name in it["headers"] if "death" in name]' message)" = '["x-origin-death"]' ]
	[ "$(json 'it["headers"]["x-origin-death"]["x-death"][0]["queue"]' message)" = "\"$q\"" ]
}

@test "a message that was sent straight to its queue returns without the dead-letter key" {
	for back in "--to-origin $parked" "$parked $q"; do
		send -q "$q" x
		reject
		move "$dlq" "$parked"
		eval "move $back"
		run -0 take "$q"
		[[ $output == *"\"routing_key\": \"$q\""* && $output != *x-origin* ]]
	done
}

park_by_move() { move "$dlq" "$parked"; }
park_by_restore() { receive -q "$dlq" -c 1 -J | send -J --restore -q "$parked"; }

@test "a message that died again after a redrive keeps its first route, and gets new attempts" {
	local park
	for park in park_by_move park_by_restore; do
		dead_letter -H x-attempt:int=3
		move --to-origin "$dlq"
		reject
		$park
		move --to-origin "$parked"
		[ "$(receive -q "$q" -c 1 -W 60 -F '%e %r %{x-attempt}')" = "amq.topic $q.key 0" ]
	done
}

@test "a message that a user without configure permission has moved keeps its first route" {
	need_control ctl vhosts
	add_guest rmq-test-move_parked
	queue declare "$q.first"
	queue bind "$q.first" amq.topic "$q.first.key"
	send -e amq.topic -r "$q.first.key" x
	move -u "${guest_url:?}" "$q.first" "$q"
	reject
	move "$dlq" "$parked"
	move --to-origin "$parked"
	[ "$(receive -q "$q" -c 1 -W 60 -F '%{x-origin-exchange} %r')" = "amq.topic $q.first.key" ]
}

@test "a redrive, a move to an exchange and --unset leave no history" {
	queue bind "$parked" amq.direct "$parked"
	dead_letter
	move "$dlq" "$q"
	run -0 take "$q"
	[[ $output == *'"body": "x"'* && $output != *death* ]]
	for way in "-e amq.direct -r $parked $dlq" "--unset x-origin-death $dlq $parked" "--unset x-death $dlq $parked"; do
		dead_letter
		eval "move $way"
		run -0 take "$parked"
		[[ $output == *'"body": "x"'* && $output != *death* ]]
	done
}

@test "a message that died in the source leaves no history" {
	dead_letter
	receive -q "$dlq" -c 1 -J | send -J --restore -q "$q"
	move "$q" "$parked"
	run -0 take "$parked"
	[[ $output == *'"body": "x"'* && $output != *death* ]]
}

@test "a history that does not fit into a frame is left out, and the key is kept" {
	local size small="$AMQP_URL?frame_max=8192"
	for size in $(seq 7300 25 7850); do
		send -e amq.topic -r "$q.key" --expiration 0 -H "large=$(printf "%0${size}d" 0)" "$size"
	done
	await_depth 60 23 "$dlq"
	run -0 move --target-url "$small" "$dlq" "$parked"
	[ "$output" = "move: warning: moving dead letters without their history if it does not fit into a frame; \
--to-origin cannot return those" ]
	[ "$(receive -q "$parked" --peek --until-done -F '%r\n' | uniq -c | xargs)" = "23 $q.failed" ]
	receive -q "$parked" --peek --until-done --filter x-origin-death >kept
	grep -x 7300 kept
	run -1 grep -x 7850 kept
}
