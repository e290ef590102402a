# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated workloads on a cluster whose nodes fail. RMQ_SOAK=1 searches for fifteen minutes with a random seed;
# RMQ_CLUSTER holds further options for run_cluster.py, such as "--seed 7 --faults pause down".
# bats file_tags=slow,weekly

bats_require_minimum_version 1.5.0
load ../broker
load ../cluster

# The nodes notice a silent peer, and retry a delayed message, sooner than by default.
setup_file() {
	BROKER_ERL_ARGS='-kernel net_ticktime 20 -rabbit dead_letter_worker_publisher_confirm_timeout 5000' start_cluster
}

teardown_file() { "$cluster" down; }

@test "through every outage, messages are conserved, reports are true, and work resumes" {
	local -a options
	need_cluster
	read -r -a options <<<"--seed $RMQ_SEED ${RMQ_SOAK:+--seconds 900} ${RMQ_CLUSTER:-}"
	cd "$BATS_TEST_TMPDIR"
	run -0 "$cluster" enter /usr/bin/python3 "$tests/conservation/run_cluster.py" "${options[@]}" 3>&- ||
		{ echo "$output"; false; }
	printf '# %s\n' "${lines[@]}" >&3
}
