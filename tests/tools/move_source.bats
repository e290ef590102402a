# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move: unusual source queues, messages that come back, and where dead letters came from.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_source_$BATS_TEST_NUMBER
	t=$q.target
	queue declare "$t"
}

drain() { receive -q "$1" --until-empty; }

declare_dead_lettering() { # QUEUE DESTINATION [OPTION...]
	queue declare --dead-letter-exchange= --dead-letter-routing-key="$2" "${@:3}" "$1"
}

# Rejects the next message of a queue, so that the broker dead-letters it.
reject_one() { # QUEUE
	await_depth 30 1 "$1"
	/usr/bin/python3 -c 'import os, sys, pika
with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
    channel = connection.channel()
    channel.basic_reject(channel.basic_get(sys.argv[1])[0].delivery_tag, requeue=False)' "$1"
}

@test "an auto-delete queue survives a dry run, a filter and a count" {
	queue declare --auto-delete "$q"
	seq 5 | send -l -q "$q"
	move --dry-run "$q" "$t"
	move --filter body=3 "$q" "$t"
	move -c 1 "$q" "$t"
	[ "$(drain "$t")" = $'3\n1' ]
	[ "$(drain "$q")" = $'2\n4\n5' ]
}

@test "a classic queue is moved past its single active consumer" {
	queue declare --single-active-consumer "$q"
	seq 3 | send -l -q "$q"
	spawn holder worker -q "$q" --prefetch 1 sleep 60
	await_depth 30 2 "$q"
	move "$q" "$t"
	[ "$(drain "$t")" = $'2\n3' ]
}

@test "the single active consumer of a quorum queue is named as the obstacle" {
	queue declare --queue-type quorum --single-active-consumer "$q"
	seq 3 | send -l -q "$q"
	spawn holder worker -q "$q" --prefetch 1 sleep 60
	await_depth 30 2 "$q"
	spawn mover move "$q" "$t"
	await_log "queue '$q' delivers nothing here; if it has a single active consumer, stop that one first" mover.err
}

@test "unmatched messages survive a low delivery limit that is stated" {
	queue declare --queue-type quorum --delivery-limit 1 "$q"
	seq 5 | send -l -q "$q"
	for _ in 1 2 3; do
		move --delivery-limit 1 --filter body=9 "$q" "$t"
		move --delivery-limit 1 --dry-run "$q" "$t"
	done
	await_depth 30 5 "$q"
	[ "$(drain "$q" | sort)" = "$(seq 5)" ]
}

@test "dead letters that fail again are returned once" {
	worker --setup -q "$q" --attempts 1
	seq 50 | work-publish -l -q "$q"
	spawn failing worker -q "$q" --attempts 1 -- sh -c 'awk 1 >>runs; exit 65'
	await_depth 60 50 "$q.dead"
	run -0 move -v -W 60 --rate 50 --to-origin "$q.dead"
	[[ $output == *'moved=50 '* ]]
	await_depth 60 50 "$q.dead"
	[ "$(sort -n runs)" = "$(seq 50 | sed p)" ]
}

@test "an exchange that leads back to the source gets each message once" {
	queue declare "$q"
	queue bind "$q" amq.direct "$q"
	queue bind "$t" amq.direct "$q"
	yes same | head -n 1200 | send -l -q "$q" --message-id none
	run -0 move -W 60 -e amq.direct "$q"
	[ "$output" = "move: warning: moved messages seem to come back to queue '$q'; they were left there" ]
	[ "$(depth "$t")" = 1200 ]
	await_depth 30 1200 "$q"
}

@test "a quorum queue that is too busy to be counted at first is moved whole" {
	need_control ctl vhosts
	queue declare --queue-type quorum "$q"
	yes same | head -n 1200 | send -l -q "$q" --message-id none
	"${broker:?}" ctl eval "sys:suspend('${VHOST}_$q'), timer:apply_after(3000, sys, resume, ['${VHOST}_$q'])."
	move "$q" "$t"
	[ "$(depth "$t")" = 1200 ]
}

@test "a new message that arrives during the run is moved too" {
	send -q "$q" --message-id 1 old
	move --judge "sh -c 'grep -q new || send -u $AMQP_URL -q $q --message-id 2 new'" "$q" "$t"
	[ "$(drain "$t")" = $'old\nnew' ]
}

@test "a broker's dead letter keeps its exchange and key, however often it is returned" {
	declare_dead_lettering "$q" "$t"
	queue bind "$q" amq.topic "$q.#"
	send -e amq.topic -r "$q.key" x
	for where in queue queue exchange queue; do
		reject_one "$q"
		await_depth 30 1 "$t"
		move --to-origin="$where" "$t"
	done
	run -0 worker -q "$q" -c 1 printenv AMQP_EXCHANGE AMQP_ROUTING_KEY
	[ "$output" = $'amq.topic\n'"$q.key" ]
}

@test "a queue in which a rejected message had waited is not its origin" {
	declare_dead_lettering "$q" "$t"
	declare_dead_lettering "$q.wait" "$q" --message-ttl 0
	send -q "$q.wait" x
	reject_one "$q"
	await_depth 30 1 "$t"
	run -0 move --dry-run --to-origin "$t"
	[[ $output == "1 bytes to queue '$q' (id "*')' ]]
}

@test "a worker's retry queue is not the origin of a message that expired later" {
	declare_dead_lettering "$q" "$t" --message-ttl 0
	declare_dead_lettering "$q.retry.5s" "$q" --message-ttl 0
	send -q "$q.retry.5s" -H x-origin-queue="$q" -H x-origin-exchange=shop -H x-origin-routing-key=new x
	await_depth 30 1 "$t"
	run -0 move --dry-run --to-origin "$t"
	[[ $output == "1 bytes to queue '$q' (id "*')' ]]
	run -0 move --dry-run --to-origin=exchange "$t"
	[[ $output == "1 bytes to exchange 'shop' with key 'new' (id "*')' ]]
}

@test "a stream is refused, whether empty or not" {
	queue declare --queue-type stream "$q"
	run -78 move --discard "$q"
	send -q "$q" x
	run -78 move --dry-run "$q" "$t"
	run -78 move "$q" "$t"
	[ "$output" = "move: cannot take messages out of '$q': it is a stream (receive --offset=first reads it)" ]
	[ "$(depth "$t")" = 0 ]
}

@test "a work queue with a TTL gets its messages back, whatever its name" {
	for name in "$q.waitlist" "$q.flight-delay"; do
		declare_dead_lettering "$name" "$t"
		send -q "$name" --expiration 0 x
		await_depth 30 1 "$t"
		move --to-origin "$t"
		[ "$(drain "$name")" = x ]
	done
}

# Before RabbitMQ 4.0, move names the first of two deaths but does not trust it.
@test "only a whole word in its name marks a retry queue" {
	declare_dead_lettering "$q" "$t" --message-ttl 0
	for pair in waitlist:waitlist kuwait:kuwait "jobRetryQueue:$q" "JOB_DELAYED:$q" "retry5s:$q"; do
		declare_dead_lettering "${pair%:*}" "$q" --message-ttl 0
		send -q "${pair%:*}" x
		await_depth 30 1 "$t"
		run move --dry-run --to-origin "$t"
		[[ $output =~ (bytes to queue|headers name)\ \'"${pair#*:}"\' ]]
		queue purge "$t"
	done
}

@test "a new message without an id is moved if only its end differs from an earlier one" {
	printf '%0600d' 1 | send -q "$q" --message-id none -
	printf '%0600d' 2 >new
	move --judge "sh -c 'grep -q 2 || send -u $AMQP_URL -q $q --message-id none -f new'" "$q" "$t"
	[ "$(depth "$t")" = 2 ]
}

@test "a wait for the target is not blamed on the source" {
	queue declare "$q"
	send -q "$q" one
	spawn_proxy --stall 50.10:3
	run -0 move --target-url "$through$vhost" "$q" "$t"
	[ -z "$output" ]
}
