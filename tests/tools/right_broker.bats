# SPDX-License-Identifier: MIT
# A command uses the broker that was meant, or says that it does not.
# shellcheck disable=SC2154 # variables of bats and broker.bash
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_control management
	cd "$BATS_TEST_TMPDIR" || return
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL LC_ALL=C.UTF-8 no_proxy='*' XDG_CONFIG_HOME=$PWD
}

# Forwards an unusual port to the broker, on a loopback address where SERVER has the API's default port.
forward_beside() { # SERVER [ARG...]
	host=127.58.72.$((1 + $$ % 250))
	spawn api /usr/bin/python3 "$tests/helpers/$1" "$host" 15672 "${@:2}"
	await 30 grep -q . api.out api.err
	[ -s api.out ] || skip "cannot listen on $host:15672"
	spawn amqp /usr/bin/python3 "$tests/helpers/forward.py" "$host" 0 "$AMQP_URL"
	await 30 test -s amqp.out
	forwarded=${AMQP_URL%@*}@$host:$(cat amqp.out)/${AMQP_URL##*/}
}

@test "a guessed API of another cluster is refused before it is used" {
	queue declare q
	MOCK_NODES='a@one b@two' forward_beside management_mock.py
	run -78 queue list -u "$forwarded"
	[[ $output == "queue list: cannot use the management API at http://$host:15672: it belongs to cluster 'mock', but $host port "*"; give the right address to --management-url" ]]
	run -78 exchange list -u "$forwarded"
	run -78 queue info -u "$forwarded" q
	run -78 queue stat -u "$forwarded" 'q*'
	run -78 queue wait -u "$forwarded" --drained q
	run -78 sandbox -u "$forwarded" true
	run -3 queue check -u "$forwarded" --max-unacked 1 q
	[[ $output == *"it belongs to cluster 'mock'"* ]]
	run -1 grep -E 'PUT|/api/(queues|exchanges)' api.out
	run -0 on_terminal "queue list -u $forwarded --management-url http://$host:15672"
	[[ ${lines[1]} =~ ^q\ +classic\ +3\  ]]
}

@test "a guessed API of the same cluster is used in silence" {
	queue declare q
	forward_beside forward.py "$AMQP_MANAGEMENT_URL"
	run -0 queue list -u "$forwarded" q
	[[ ${#lines[@]} == 1 && $output == q$'\t'* ]]
}

@test "a guessed API that cannot be verified is used with one warning" {
	queue declare q
	forward_beside forward.py "$AMQP_MANAGEMENT_URL"
	kill "$amqp_pid"
	await_end "$amqp_pid"
	run -0 --separate-stderr queue list -u "$forwarded" q
	[[ $output == q$'\t'* && ${#stderr_lines[@]} == 1 ]]
	[[ $stderr == *"the management API at http://$host:15672 may be another broker's, because the AMQP port gave no cluster name; confirm the address with --management-url" ]]
	run -0 --separate-stderr queue list -u "$forwarded" --management-url "http://$host:15672" q
	[ -z "$stderr" ]
}

@test "a guessed API without a cluster name is used with one warning" {
	MOCK_CLUSTER='' forward_beside management_mock.py
	run -0 --separate-stderr queue list -u "$forwarded"
	[[ $stderr == *'because the API gave no cluster name'* && ${#stderr_lines[@]} == 1 ]]
}

@test "the nodes of an unnamed cluster may announce different names" {
	queue declare q
	name=$(queue info -J q | sed 's/.*"cluster":"\([^"]*\)".*/\1/')
	[[ $name == *@* ]] || skip "the cluster has a name"
	MOCK_NODES="a@one $name" forward_beside management_mock.py
	queue list -u "$forwarded"
}

@test "move --target-url names the broker that failed" {
	queue declare q
	run -67 move --target-url "$AMQP_URL" q absent
	[[ $output == *"(target broker "*" port "[0-9]* ]]
	run -67 move --target-url "$AMQP_URL" absent q
	[[ $output == *"(source broker "*" port "[0-9]* ]]
}
