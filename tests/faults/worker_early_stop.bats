# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# worker --order-by, stopped while its first deliveries are in flight.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

@test "stops before the first delivery do not use up the delivery limit" {
	cd "$BATS_TEST_TMPDIR"
	queue declare --queue-type quorum --delivery-limit 2 early
	seq 20 | send -l -q early -H k=a
	for _ in $(seq 8); do
		"$tests/conservation/interrupt.py" term 1 \
			worker -q early --delivery-limit 2 --order-by header:k -- awk 1 >>processed
	done
	receive -q early --until-empty >>processed
	[ "$(sort -n processed)" = "$(seq 20)" ]
}
