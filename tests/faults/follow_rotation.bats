# SPDX-License-Identifier: MIT
# --follow under logrotate, loggers and an editor: follow_rotation.py compares what arrived with what is in the files.
# RMQ_SOAK=1 rotates and kills more often. The broker must be one's own.
# shellcheck disable=SC2154 # broker.bash sets broker and tests
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

teardown() {
	if "$broker" can start; then "$broker" start >/dev/null 2>&1 3>&- || true; fi
}

check_rotations() { # ROTATIONS BROKER-KILLS
	PATH=$PATH:/usr/sbin /usr/bin/python3 "$tests/faults/follow_rotation.py" "$@" >summary 3>&-
	sed 's/^/# /' summary >&3
}

@test "without kills every line arrives exactly once, or a warning names the gap" {
	if [ -n "${RMQ_SOAK:-}" ]; then check_rotations 20 0; else check_rotations 4 0; fi
}

# bats test_tags=harm
@test "with the sender and the broker killed every line arrives, and only kills cause duplicates" {
	need_control kill start
	if [ -n "${RMQ_SOAK:-}" ]; then check_rotations 20 3; else check_rotations 6 1; fi
}
