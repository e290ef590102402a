# SPDX-License-Identifier: MIT
# --multiline drops and changes nothing, whatever the timing: see multiline.py.  RMQ_SOAK=1 writes for longer.
# shellcheck disable=SC2154 # broker.bash sets tests
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

@test "the joined bodies are the input, with slow writers, rotations and kills" {
	if [ -n "${RMQ_SOAK:-}" ]; then steps=1500; else steps=150; fi
	/usr/bin/python3 "$tests/faults/multiline.py" "$steps" >summary 3>&-
	sed 's/^/# /' summary >&3
}
