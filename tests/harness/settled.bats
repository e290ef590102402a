# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# is_settled of broker.bash, which reads the broker's internals.
# bats file_tags=oldbroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

teardown() {
	touch go
	end_spawned
}

@test "a queue is not settled while a message has just arrived, or is unacknowledged" {
	need_control ctl
	for type in classic quorum; do
		rm -f go started
		fill "$type" 1 --queue-type "$type"
		run -1 is_settled "$type"
		spawn "$type" worker -q "$type" -c 1 -- sh -c 'touch started; until [ -e go ]; do sleep 0.05; done'
		await 10 test -e started
		run -1 is_settled "$type"
		touch go
		expect_status 0 "$type"
		await 10 is_settled "$type"
	done
}
