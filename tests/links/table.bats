# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Runs on narrow and unsteady links. expected.md states how each must end.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

# bats test_tags=slow,harm,weekly
@test "every program does as the table says on narrow and unsteady links" {
	[ "$("$broker" backend)" != docker ] || skip "the buffers of a container's forwarded port hide a narrow link"
	"$tests/links/play.py" 3>&-
}
