# SPDX-License-Identifier: MIT
# queue check pipelines its requests.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

# bats test_tags=slow
@test "150 empty queues are checked within the default time limit, with a round trip of 50 ms" {
	for name in many{1..150}; do queue declare "$name"; done
	spawn_proxy --delay 0.05
	run -0 queue check -u "${through:?}${vhost:?}" --max-ready 0 many{1..150}
}

# bats test_tags=slow
@test "many classic queues share the request for their unacknowledged messages" {
	need_control management
	for name in shared{1..50}; do queue declare --queue-type classic "$name"; done
	send -q shared50 job
	spawn holder worker -q shared50 -- sh -c 'touch started; exec sleep 600'
	await 30 test -e started
	no_proxy='*' run -2 queue check --management-url "$("${broker:?}" management-url)" -W 60 --max-unacked 0 shared{1..50}
	[[ $output == 'QUEUE CRITICAL - shared50: '*'unacked 1'* && $output != *unknown* ]]
}

@test "each answer belongs to its name, among missing queues, streams and refused requests" {
	need_control ctl
	add_guest rmq-test-checker '.*' '' '^[^d]'
	queue declare empty
	queue declare denied
	queue declare --queue-type quorum quorum
	queue declare --queue-type stream stream
	send -q one 1
	seq 2 | send -l -q two
	names=(empty missing one denied quorum two absent gone empty stream quorum one missing denied two)
	expected=(0 null 1 0 0 2 null null 0 0 0 1 null 0 2)
	run -2 queue check -u "${guest_url:?}" -W 60 -J "${names[@]}" "${names[@]}" "${names[@]}"
	delete_guest rmq-test-checker
	echo "$output" | tee report
	[ "$(json '[q.get("ready") for q in it["queues"]]' report | tr -d '[],')" = "${expected[*]} ${expected[*]} ${expected[*]}" ]
}
