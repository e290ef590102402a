# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Three stages of --forward while workers and the broker are killed: pipeline_ledger.py keeps the books. RMQ_SOAK=1
# plays five times as many histories.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

teardown() {
	if [ -n "${killing:-}" ]; then "$broker" start >/dev/null 2>&1 3>&- || true; fi
}

play() { # FIRST COUNT OPTION...
	local count=$2 numbers
	[ -z "${RMQ_SOAK:-}" ] || count=$((5 * count))
	mapfile -t numbers < <(seq "$1" $(($1 + count - 1)))
	/usr/bin/python3 "$tests/faults/pipeline_ledger.py" "${@:3}" "${numbers[@]}" >books 3>&- || {
		cat books
		return 1
	}
	sed 's/^/# /' books >&3
}

# bats test_tags=slow
@test "kills of any stage lose nothing, and nothing of a failed job goes on" { play 100 2; }

# bats test_tags=slow
@test "after kills of earlier stages, a last stage with --once runs no job twice" { play 200 2 --once; }

# bats test_tags=harm
@test "kills of the stages and the broker lose nothing" {
	need_control kill start
	killing=1
	play 300 1 --broker-kills 1
}
