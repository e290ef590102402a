# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# --until-empty with a quorum queue that is too busy to report its counts.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# A message in a second queue delays the first count until the quorum queue is suspended.
@test "a busy quorum queue is not taken for empty before its first delivery" {
	local block='echo started >&2; until [ -e suspended ]; do sleep 0.1; done; cat' pids=() name pid

	need_control ctl vhosts
	cd "$BATS_TEST_TMPDIR"
	queue declare --queue-type quorum busy
	for name in worker receive; do
		queue declare "$name"
		send -q "$name" x
	done
	spawn worker worker -q busy -q worker --until-empty -- sh -c "$block"
	pids+=("$!")
	spawn receive receive -q busy -q receive --until-empty --command-timeout 10m --transform "sh -c '$block'"
	pids+=("$!")
	await_log started worker.err 30
	await_log started receive.err
	"${broker:?}" ctl eval "sys:suspend('${VHOST}_busy')."
	touch suspended
	await_log "cannot tell whether queue 'busy' is empty" receive.err 60
	await_log "cannot tell whether queue 'busy' is empty" worker.err 60
	"$broker" ctl eval "sys:resume('${VHOST}_busy')."
	for pid in "${pids[@]}"; do
		wait "$pid"
	done
}
