# SPDX-License-Identifier: MIT
# The library under random legal calls and cut connections: see random_calls.c.
# RMQ_SEED chooses the first seed, and RMQ_CALLS_ROUNDS the number of rounds.
# bats file_tags=slow

load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

@test "no delivery after RMQ_STOPPED, one answer for each order, no hang" {
	local program=${RMQ_BUILT_TESTS:-${RMQ_BIN:-$tests/../build/dev/bin}/../tests}/random_calls
	local seed=$RMQ_SEED rounds=${RMQ_CALLS_ROUNDS:-$((${RMQ_SOAK:-0} ? 400 : 40))} lane
	[ -x "$program" ] || skip "random_calls is not built beside these programs"
	cd "$BATS_TEST_TMPDIR"
	for lane in 0 1 2 3; do
		spawn "lane$lane" "$program" $((seed + lane * 100000)) "$rounds"
	done
	for lane in 0 1 2 3; do
		expect_status 0 "lane$lane" $((rounds * 3 + 300))
		drop "random-calls.$((seed + lane * 100000))".{classic,quorum,stream}
	done
	cat lane?.out
	# Each kind of event has occurred.
	awk '{ for (i = 2; i <= NF; i += 2) sum[i] += $i } END { for (i in sum) if (!sum[i]) exit 1 }' lane?.out
}
