# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Consumers that are stopped while they subscribe, or while their first deliveries are in flight.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

interrupt=$tests/conservation/interrupt.py

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=early$BATS_TEST_NUMBER
	: >processed
}

teardown() { drop "$queue" "$queue.moved"; }

prepare_queues() { # DELIVERY-LIMIT
	fill "$queue" 20 --queue-type quorum --delivery-limit "$1"
	queue declare "$queue.moved"
}

expect_each_once() {
	receive -q "$queue" -q "$queue.moved" --until-empty >>processed
	[ "$(sort -n processed)" = "$(seq 20)" ]
}

# A program that exits with another status than 0 after a signal sets $stopped.
stop_while_subscribing() { # COMMAND...
	prepare_queues 2
	for _ in $(seq 8); do
		"$interrupt" term consume-ok:1 "$@" || [ $? -eq "${stopped:-0}" ]
	done
	expect_each_once
}

# The cut connection uses up the only requeue that the limit allows.
stop_while_resubscribing() { # COMMAND...
	prepare_queues 1
	"$interrupt" cut 1 "$interrupt" term consume-ok:2 "$@" || [ $? -eq "${stopped:-0}" ]
	expect_each_once
}

@test "receive: stops while subscribing do not use up the delivery limit" {
	stop_while_subscribing receive -q "$queue" --delivery-limit 2
}

@test "receive --peek: stops while subscribing do not use up the delivery limit" {
	stopped=1 stop_while_subscribing receive -q "$queue" --delivery-limit 2 --peek
}

@test "move: stops while subscribing do not use up the delivery limit" {
	stopped=1 stop_while_subscribing move --delivery-limit 2 "$queue" "$queue.moved"
}

@test "worker: stops while subscribing do not use up the delivery limit" {
	stop_while_subscribing worker -q "$queue" --delivery-limit 2 -p 10 -- false
}

@test "receive: a stop while resubscribing does not count as a delivery" {
	stop_while_resubscribing receive -q "$queue" --delivery-limit 1
}

@test "move: a stop while resubscribing does not count as a delivery" {
	stopped=1 stop_while_resubscribing move --delivery-limit 1 "$queue" "$queue.moved"
}

@test "worker: a stop while resubscribing does not count as a delivery" {
	stop_while_resubscribing worker -q "$queue" --delivery-limit 1 -p 10 -- false
}

@test "worker --order-by: a stop while resubscribing does not count as a delivery" {
	stop_while_resubscribing worker -q "$queue" --delivery-limit 1 --order-by header:k -- false
}

@test "worker --order-by: stops before the first delivery do not use up the delivery limit" {
	prepare_queues 2
	for _ in $(seq 8); do
		"$interrupt" term 1 worker -q "$queue" --delivery-limit 2 --order-by header:k -- awk 1 >>processed
	done
	expect_each_once
}

@test "receive: an early stop leaves a new checkpoint at the end of the stream" {
	queue declare --queue-type stream "$queue"
	seq 5 | send -l -q "$queue"
	for moment in consume-ok:1 deliver:1; do
		"$interrupt" term "$moment" receive -q "$queue" --offset next --checkpoint "$moment"
		send -q "$queue" "after $moment"
		run -0 receive -q "$queue" --offset next --checkpoint "$moment" --until-empty
		[ "$output" = "after $moment" ]
	done
}
