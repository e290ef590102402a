# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A move beside other consumers of its source, and with a distant target.
# shellcheck disable=SC2154 # variables of spawn and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_finished_$BATS_TEST_NUMBER
	queue declare "$q.to"
}

@test "--until-done gives 1 while the source has a consumer, and 0 once that has gone" {
	for type in classic quorum; do
		fill "$q.$type" 5 --queue-type $type
		spawn holder worker -q "$q.$type" -p 1 --grace 0 -- sleep 600
		await_depth 60 4 "$q.$type"
		run -1 move --until-done "$q.$type" "$q.to"
		[[ $output == *"not done: another consumer of queue '$q.$type' may hold messages"* ]]
		run -0 move "$q.$type" "$q.to"
		end_spawned
		await_depth 60 1 "$q.$type"
		await_consumers 60 0 "$q.$type"
		run -0 move --until-done "$q.$type" "$q.to"
	done
	[ "$(depth "$q.to")" = 10 ]
}

@test "--until-done does not take the messages that a filter holds for another consumer" {
	fill "$q" 30 --queue-type quorum
	run -0 move --until-done --delivery-limit 20 --filter 'body~1*' "$q" "$q.to"
	[ "$(depth "$q.to")" = 11 ]
}

# At a prefetch of 1, the 100 confirms would take 110 seconds.
# bats test_tags=slow
@test "the prefetch grows although only the target is distant" {
	fill "$q" 100
	spawn_proxy --delay 1.1
	move -W 60 --connect-timeout 60 --target-url "$through$vhost" "$q" "$q.to"
	[ "$(depth "$q.to")" = 100 ]
}
