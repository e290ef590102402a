# SPDX-License-Identifier: MIT
# worker --resident while handlers, workers and the broker are killed. RMQ_SOAK=1 runs 100,000 jobs.
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	need_control kill start
	cd "$BATS_TEST_TMPDIR" || return
}

teardown() {
	if [ -z "${BATS_TEST_COMPLETED:-}" ]; then
		tail -n 20 workers.err
		"$broker" start >/dev/null 2>&1 || true
	fi
}

ledger() { # TYPE BROKER-KILLS
	local size=(10000 5 "$2")
	[ -z "${RMQ_SOAK:-}" ] || size=(100000 25 3)
	/usr/bin/python3 "$tests/faults/resident_ledger.py" "$1" "${size[@]}" >summary 3>&-
	echo "# $1: $(cat summary)" >&3
}

@test "a classic queue" { ledger classic 0; }

@test "a quorum queue" { ledger quorum 1; }
