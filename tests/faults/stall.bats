# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A broker that stalls for some seconds changes no result.

# shellcheck disable=SC2154 # assigned in broker.bash
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=stall_$BATS_TEST_NUMBER
}

teardown() { end_spawned; }

finish_despite() { # CLASS.METHOD:SECS
	local name
	for name in receive worker; do
		seq 3 | send -l -q "$q.$name"
	done
	seq 2500 | send -l -q "$q.move"
	queue declare "$q"
	spawn_proxy --stall "$1"
	spawn receive receive -u "$through$vhost" -q "$q.receive" --until-empty
	spawn worker worker -u "$through$vhost" -q "$q.worker" -c 3 awk 1
	spawn move move -u "$through$vhost" --filter body=2500 "$q.move" "$q"
	for name in receive worker move; do
		expect_status 0 "$name"
	done
	[ "$(cat receive.out receive.err worker.out worker.err)" = "$(seq 3 && seq 3)" ]
	run -1 grep 'no answer' move.err
	[ "$(receive -q "$q" --until-empty)" = 2500 ]
	await_depth 10 2499 "$q.move"
}

@test "a stall at a cancel, for a scan's next page or at the end" { finish_despite 60.30:5.5; }

@test "a stall at the close" { finish_despite 20.40:5.5; }

@test "--until-empty drains a queue that it may not count" {
	local name url
	need_control ctl
	add_guest "rmq-test-$q"
	queue declare "$q"
	for name in receive worker undeclared move; do
		seq 5 | send -l -q "$q.$name"
	done
	spawn_proxy --stall 60.80
	AMQP_URL=$through$vhost spawn strict /usr/bin/python3 "$tests/faults/no_passive.py"
	await 5 test -s strict.out
	url=amqp://rmq-test-$q:secret@127.0.0.1:$(cat strict.out)$vhost
	spawn receive receive -u "$url" -q "$q.receive" -p 1 --until-empty
	spawn worker worker -u "$url" -q "$q.worker" -p 1 --until-empty awk 1
	spawn undeclared worker -u "$url" -q "$q.undeclared" -p 1 --until-empty --declare=none awk 1
	spawn move move -u "$url" -p 1 "$q.move" "$q"
	for name in receive worker undeclared; do
		expect_status 0 "$name"
		[ "$(cat "$name.out" "$name.err")" = "$(seq 5)" ]
	done
	expect_status 0 move
	[ "$(depth "$q")" -eq 5 ]
	delete_guest "rmq-test-$q"
}

@test "--until-empty reads a stream to its last offset" {
	queue declare --queue-type stream "$q"
	for n in 1 2 3 4 5; do send -q "$q" "$n"; done
	spawn_proxy --stall 60.80
	run -0 receive -u "$through$vhost" -q "$q" -p 1 --offset first --until-empty
	[ "$output" = "$(seq 5)" ]
}

@test "a stream that reports messages and delivers none gets a warning" {
	send -q "$q" --queue-type stream missing
	await_depth 20 1 "$q"
	spawn_proxy --withhold missing
	run -0 receive -u "$through$vhost" -q "$q" --offset first --until-empty
	[ "$output" = "receive: warning: stream '$q' reports 1 message but delivered none; its retention has emptied it, the replica on this node is behind, or it has only compressed sub-entry batches, which AMQP cannot read" ]
}

# The job sleeps so that the first acks are older than any wait for deliveries.
stop_at_delivery_limit() { # LAST-JOB OPTION...
	queue declare --queue-type quorum --delivery-limit 1 "$q"
	seq 20 | send -l -q "$q" -H k=a
	receive -q "$q" --peek --delivery-limit 1 >/dev/null
	spawn_proxy --stall 60.80
	# shellcheck disable=SC2016 # the command's own shell
	worker -u "$through$vhost" -q "$q" --delivery-limit 1 "${@:2}" -- \
		sh -c 'read -r n; echo "$n"; [ "$n" != "$0" ] || { sleep 0.5; kill $PPID; }' "$1" >got
	receive -q "$q" --until-empty --delivery-limit 1 >>got
	sort -n got | diff - <(seq 20)
}

@test "a stop with --declare=none loses nothing at the delivery limit" {
	stop_at_delivery_limit 4 -P4 -p4 --declare=none
}

@test "a stop with --order-by loses nothing at the delivery limit" {
	stop_at_delivery_limit 1 -p1 --order-by header:k
}

# The first job ends last, so that each of the others needs an ack of its own.
@test "acknowledgements that the broker reads together with the close are committed" {
	seq 60 | send -l -q "$q" --queue-type quorum
	spawn_proxy --stall 60.80:3
	# shellcheck disable=SC2016
	worker -u "$through$vhost" -q "$q" -P 60 -c 60 -- sh -c 'read -r n; sleep $((n == 1 ? 3 : 1))'
	run -0 receive -q "$q" --until-empty
	[ -z "$output" ]
}

# The second consume-ok of a connection is that of the first idle check.
@test "an idle stream's reader leaves a node that cannot register a subscription, and no other" {
	send -q "$q" --queue-type stream 1
	spawn_proxy --silence 60.21@2
	spawn stays receive -u "${AMQP_URL%/*}$past$vhost" -q "$q" --offset first -c 2
	spawn leaves receive -u "$through$past$vhost" -q "$q" --offset first -c 2
	await_log 'may be cut off from its cluster' leaves.err
	send -q "$q" 2
	expect_status 0 stays
	expect_status 0 leaves
	[ "$(cat stays.out stays.err leaves.out)" = "$(seq 2 && seq 2)" ]
}
