# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call --replies: one request, and the replies of several servers.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# The servers a and b reply "up", and fail if the request is their name.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=ask_$BATS_TEST_NUMBER
	for name in a b; do
		spawn "$name" rpc-server -e "$x" -H "host=$name" --notify-fd 9 -- sh -c "echo up; grep -qvx $name" \
			9>"$name.ready"
		await 10 test -s "$name.ready"
	done
}

ask() { rpc-call -e "$x" -F '%{host}: %s' "$@"; }
both_replied() { [ "$(sort <<<"$output")" = $'a: up\nb: up' ]; }

# bats test_tags=core
@test "--replies N prints N replies, and gives 1 if any reports a failure" {
	run -0 ask --replies 2 now
	both_replied
	run -1 --separate-stderr ask --replies 2 b
	both_replied
	[[ $stderr == 'rpc-call: reply '[12]': the request failed with exit status 1' ]]
	run -0 ask --replies 1 now
	[ "${#lines[@]}" -eq 1 ]
}

# bats test_tags=slow,timing
@test "at the time limit, all gives 0 and too few replies give 1" {
	run -0 ask --replies all -W 5 now
	both_replied
	run -1 --separate-stderr ask --replies 3 -W 5 now
	both_replied
	[[ $stderr == *"only 2 of 3 replies from exchange '$x'"* ]]
}

@test "--replies all gives 75 after 2 s without a reply, and 67 if nobody is bound" {
	declare_queue "$x"
	run -75 rpc-call -q "$x" --replies all now
	[[ $output == *"no reply from queue '$x' within 2 s" ]]
	run -67 rpc-call -e amq.fanout --replies all now
}

@test "replies are printed as they arrive, and a lost connection then gives 75" {
	spawn_proxy
	AMQP_URL=$through$past$vhost spawn caller rpc-call -e "$x" --replies all -W 600 now
	await_log up caller.out
	kill -KILL "$proxy_pid"
	expect_status 75 caller
	grep 'lost the connection, so further replies may be missing' caller.err
}
