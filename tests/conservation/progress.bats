# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated plans of bad messages and outages do not stop a worker in silence. RMQ_SOAK=1 plays eight rounds with a
# random seed; RMQ_PROGRESS holds further options for run_progress.py, such as "--seed 7".
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

@test "every good job runs within its bound, or the worker names its stall" {
	local -a options
	read -r -a options <<<"--seed $RMQ_SEED ${RMQ_SOAK:+--rounds 8} ${RMQ_PROGRESS:-}"
	cd "$BATS_TEST_TMPDIR"
	run -0 /usr/bin/python3 "$tests/conservation/run_progress.py" "${options[@]}" || { echo "$output"; false; }
	echo "# $output" >&3
}
