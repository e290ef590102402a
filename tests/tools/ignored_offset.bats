# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A broker that accepts a stream offset for any queue, as RabbitMQ 3.9 and LavinMQ do, loses no message.
# shellcheck disable=SC2030,SC2031,SC2086,SC2154 # words; variables of run and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=ignored_offset_$BATS_TEST_NUMBER
	spawn_proxy --ignore x-stream-
	lax=$through$vhost
}

@test "expect deletes nothing from a queue that passes for a stream" {
	for type in classic quorum; do
		q=$q.x
		fill "$q" 300 --queue-type=$type
		run -78 expect -u "$lax" -q "$q" --delivery-limit 20 -W 30 -- true
		[[ $output == *"cannot watch queue '$q': the broker does not reveal its type; that needs RabbitMQ 3.10 or later"* ]]
		await_depth 30 300 "$q"
	done
}

@test "receive refuses to select from a queue that passes for a stream" {
	fill "$q" 300 --queue-type=classic
	for options in '--offset first --filter body=200' '--offset first --judge false' '--stream-filter x' '--checkpoint state'; do
		run -78 receive -u "$lax" -q "$q" -W 30 $options
		[ "$output" = "receive: cannot consume from queue '$q': it is not a stream, although the broker accepted an offset" ]
		await_depth 30 300 "$q"
	done
}

@test "--offset -N refuses a queue that passes for a stream, even if it is empty or its messages have offsets" {
	for type in classic quorum; do
		q=$q.x
		queue declare --queue-type=$type "$q"
		for header in '' k=a x-stream-offset:int=5; do
			[ -z "$header" ] || seq 30 | send -l -q "$q" -H $header
			run -78 receive -u "$lax" -q "$q" --delivery-limit 20 -W 30 --offset -10
			[ "$output" = "receive: cannot consume from queue '$q': it is not a stream, although the broker accepted an offset" ]
			[ -z "$header" ] || await_depth 30 30 "$q"
			queue purge "$q"
		done
	done
}

@test "what deletes nothing unprinted still works, without a warning" {
	for type in classic quorum; do
		q=$q.x
		fill "$q" 300 --queue-type=$type
		for options in '' '--offset first'; do
			run -0 receive -u "$lax" -q "$q" --delivery-limit 20 --peek --filter body=200 $options
			[ "$output" = 200 ]
			await_depth 30 300 "$q"
		done
		receive -u "$lax" -q "$q" --delivery-limit 20 --offset first --until-empty 2>&1 | sort -n | diff - <(seq 300)
	done
}

@test "a peek deletes nothing from a queue of messages that were copied from a stream" {
	queue declare "$q"
	for options in '--filter body=200' --until-empty '--count-by routing-key'; do
		seq 300 | send -l -q "$q" -H x-stream-offset:int=5
		run -0 receive -u "$lax" -q "$q" --peek $options
		await_depth 30 300 "$q"
		queue purge "$q"
	done
}

@test "a real stream is read there" {
	queue declare --queue-type=stream "$q"
	expect -u "$lax" -q "$q" --filter body=new -W 30 -- send -u "$AMQP_URL" -q "$q" new
}
