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
