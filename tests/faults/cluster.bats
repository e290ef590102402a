# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Three nodes on this machine that are killed, paused and restarted while all programs use them. RMQ_SOAK=1 does it to
# each node.

bats_require_minimum_version 1.5.0
load ../broker
load ../cluster

setup_file() { BROKER_MANAGEMENT=no start_cluster; }
teardown_file() { cluster down; }

setup() {
	need_cluster
	cd "$BATS_TEST_TMPDIR" || return
}

teardown() {
	end_spawned
	heal_cluster
}

# Each fault leaves two nodes, which have all that was confirmed.
faults() {
	local n
	for n in 1 ${RMQ_SOAK:+2 3}; do
		echo "cluster kill $n && sleep 1 && cluster start $n"
		echo "cluster pause $n && sleep 6; cluster resume $n"
	done
	for n in 2 ${RMQ_SOAK:+3 1}; do
		echo "cluster stop $n && cluster start $n"
	done
}

@test "nodes are killed, paused and restarted: nothing is lost, and no program ends by itself" {
	faults | cluster enter /usr/bin/python3 "$tests/faults/cluster.py" "$(cluster url)" 0.04 >result 2>&1 3>&- ||
		{ cat result ./*.err; return 1; }
	sed 's/^/# /' result >&3
}
