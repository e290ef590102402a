# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call --replies and --from: one request, and the replies of several servers.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# The servers a and b reply "up", and fail if the request is their name.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=ask_$BATS_TEST_NUMBER
	for name in a b; do serve "$name" -H "host=$name" -- sh -c "echo up; grep -qvx $name"; done
}

serve() { # NAME ARG...
	spawn "$1" rpc-server -e "$x" --notify-fd 9 "${@:2}" 9>"$1.ready"
	await 10 test -s "$1.ready"
}

ask() { rpc-call -e "$x" -F '%{host}: %s' "$@"; }
both_replied() { [ "$(sort <<<"$output")" = $'a: up\nb: up' ]; }

# bats test_tags=core
@test "--replies N prints N replies, and gives 1 if any reports a failure" {
	run -0 ask --replies 2 now
	both_replied
	run -1 --separate-stderr ask --replies 2 b
	both_replied
	[ "$stderr" = "rpc-call: host 'b': the request failed with exit status 1" ]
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

# bats test_tags=core
@test "--from ends when each host has replied, and gives 1 if one reports a failure" {
	run -0 ask --from a,b -W 600 now
	both_replied
	run -1 --separate-stderr ask --from a --from b -W 600 a
	both_replied
	[ "$stderr" = "rpc-call: host 'a': the request failed with exit status 1" ]
}

@test "--from takes a file's names however they are separated, and a repeated name once" {
	for names in 'b a' $'a\nb\n' $'\xef\xbb\xbfa\r\nb\r' $'a,\tb, a,,b'; do
		run -0 ask --from "$names" -W 600 now
		both_replied
	done
}

# bats test_tags=slow,timing
@test "of a dead, a doubled, a failing and a healthy server, --from names exactly the dead and the failing one" {
	for name in twin1 twin2; do serve $name -H host=doubled -- echo up; done
	run -1 --separate-stderr rpc-call -e "$x" --from a,b,dead,doubled --tag -W 5 b
	[ "$(sort <<<"$output")" = $'a\tup\nb\tup\ndoubled\tup' ]
	[ "$stderr" = "rpc-call: host 'b': the request failed with exit status 1
rpc-call: no reply from host 'dead' within 5 s" ]
}

# bats test_tags=slow,timing
@test "--from ignores other replies with one warning, and names the hosts and gives 75 if no listed one replies" {
	run -75 --separate-stderr ask --from c,d -W 4 now
	[[ -z $output && ${#stderr_lines[@]} -eq 4 && $stderr == *'no reply from exchange'* ]]
	[[ $stderr == *"no reply from host 'c' within 4 s"*"no reply from host 'd' within 4 s"* ]]
	[[ $stderr == *"warning: ignored a reply from host '"[ab]"', which --from does not list"* ]]
	end_spawned
	serve nameless -- false
	run -75 ask --from c -W 4 now
	[[ $output == *"warning: ignored a reply without the header 'host'; give each server -H host=NAME"* ]]
}

# bats test_tags=slow,timing
@test "a large reply that is still unread at the time limit of --from is written whole" {
	serve big -H host=big -- head -c 1000000 /dev/zero
	mkfifo out
	exec 7<>out
	spawn caller sh -c "exec rpc-call -e $x --from big,dead --raw -W 3 now >out"
	await_log "no reply from host 'dead'" caller.err
	[ "$(timeout 20 head -c 1000000 <&7 | wc -c)" -eq 1000000 ]
	expect_status 1 caller
}

@test "--from gives 75 if the connection is lost after some replies" {
	spawn_proxy
	AMQP_URL=$through$past$vhost spawn caller rpc-call -e "$x" --from a,dead -W 600 now
	await_log up caller.out
	kill -KILL "$proxy_pid"
	expect_status 75 caller
}

@test "--tag begins each line with the host, also for an empty reply, a missing header and a control character" {
	serve empty -H host=empty -- true
	serve nameless -- sh -c 'echo one; echo two; false'
	serve odd -H $'host=o\tdd' -- printf up
	run -1 --separate-stderr rpc-call -e "$x" --replies 5 --tag -W 600 now
	[ "$(LC_ALL=C sort <<<"$output")" = "$(printf '%s\t%s\n' - one - two a up b up empty '' 'o\tdd' up)" ]
	[[ $stderr == 'rpc-call: reply '[1-5]': the request failed with exit status 1' ]]
	run -0 on_terminal "rpc-call -e $x --from a --tag -W 600 now 2>/dev/null"
	[ "${output//$'\r'/}" = $'a\tup' ]
}

bind_full_queue() { # EXCHANGE
	declare_queue "$x" '{"x-queue-type": "classic", "x-max-length": 0, "x-overflow": "reject-publish"}'
	queue bind "$x" "$1" ''
}

# bats test_tags=slow,timing
@test "a request that one queue refuses is not sent again, so two servers never count as three" {
	bind_full_queue "$x"
	run -1 --separate-stderr ask --replies 3 -W 5 now
	both_replied
	[[ $stderr == *'refused the request, as it is full or its node is down; awaiting the other servers'*'only 2 of 3'* ]]
	run -0 --separate-stderr ask --from a,b now
	both_replied
}

@test "after a refusal the time limit begins, and silence gives 75" {
	bind_full_queue amq.direct
	run -75 rpc-call -e amq.direct --replies all now
	[[ $output == *'warning: a queue behind'*'no reply from'*'within 2 s' ]]
}
