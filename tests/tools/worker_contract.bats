#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The contract of --attempts, however a worker is run and restarted.  The table is in worker_contract.py.
# bats file_tags=slow,oldbroker,weekly

load ../broker

setup_file() { new_vhost; }

@test "a job that always fails runs N times, its delays apart, and is then dead; other jobs succeed once" {
	local types=(held quorum classic)
	if can_delay; then types+=(native); fi
	cd "$BATS_TEST_TMPDIR"
	/usr/bin/python3 "$BATS_TEST_DIRNAME/worker_contract.py" "${types[@]}" 3>&-
}
