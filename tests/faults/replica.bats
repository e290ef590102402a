# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A quorum queue whose replica lags: the proxy lets the counts pass, and holds the deliveries back.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=replica_$BATS_TEST_NUMBER
	t=$q.target
}

jobs_to() { seq -f 'job %02g' "$1"; } # N

fill_quorum() { # N [QUEUE]
	queue declare --queue-type=quorum "${2:-$q}"
	jobs_to "$1" | send -l -q "${2:-$q}"
}

@test "receive and worker wait for the messages that a lagging replica has yet to deliver" {
	local end
	spawn_proxy --lag job
	for end in --until-empty --until-done; do
		fill_quorum 10
		run -0 receive -u "$through$vhost" -q "$q" $end
		[ "$output" = "$(jobs_to 10)" ]
		fill_quorum 1
		run -0 worker -u "$through$vhost" -q "$q" $end -- cat
		[ "$output" = 'job 01' ]
	done
}

@test "a peek and a move wait for a single message" {
	spawn_proxy --lag job
	fill_quorum 1
	queue declare "$t"
	run -0 receive -u "$through$vhost" -q "$q" --peek
	[ "$output" = 'job 01' ]
	await_depth 20 1 "$q"
	run -0 move -u "$through$vhost" --target-url "$AMQP_URL" "$q" "$t"
	[ "$(depth "$t")" = 1 ]
}

@test "a lag that begins during the run is noticed, also while a file awaits its sync" {
	spawn_proxy --lag 'job 05'
	fill_quorum 5
	receive -u "$through$vhost" -q "$q" --until-done -o got
	[ "$(<got)" = "$(jobs_to 5)" ]
	fill_quorum 5
	queue declare "$t"
	move -u "$through$vhost" --target-url "$AMQP_URL" "$q" "$t"
	[ "$(depth "$t")" = 5 ]
}

# bats test_tags=timing
@test "messages that are purged after their count are not awaited" {
	local type
	for type in classic quorum; do
		queue declare --queue-type=$type "$q.$type"
		jobs_to 3 | send -l -q "$q.$type"
		spawn_proxy --stall 60.20:1
		spawn reader receive -u "$through$vhost" -q "$q.$type" --until-done
		await_log stalling proxy.err
		queue purge "$q.$type"
		expect_status 0 reader
		[ ! -s reader.err ]
		end_spawned
		rm proxy.out
	done
}

@test "a run that has got all that was counted subscribes once" {
	spawn_proxy --trace trace
	fill_quorum 3
	receive -u "$through$vhost" -q "$q" --until-done >/dev/null
	receive -u "$through$vhost" -q "$q" --until-done
	[ "$(grep -c subscribed trace)" = 2 ]
}

# bats test_tags=slow
@test "a replica that does not catch up gives 1, and its messages stay" {
	local name why='messages that it had have not arrived; its replica on this node may be behind'
	spawn_proxy --withhold job
	queue declare "$t"
	for name in reader peek worker mover; do fill_quorum 1 "$q.$name"; done
	spawn reader receive -u "$through$vhost" -q "$q.reader" --until-empty
	spawn peek receive -u "$through$vhost" -q "$q.peek" --peek
	spawn worker worker -u "$through$vhost" -q "$q.worker" --until-empty -- cat
	spawn mover move -u "$through$vhost" --target-url "$AMQP_URL" "$q.mover" "$t"
	for name in reader peek worker mover; do
		expect_status 1 $name
		grep -q "cannot tell whether queue '$q.$name' is empty: $why" $name.err
		await_depth 20 1 "$q.$name"
	done
}
