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

@test "beside a nonstandard AMQP port, a command that needs the API is refused and sends no login" {
	queue declare q
	forward_beside management_mock.py
	refusal="cannot use the management API: its address is unknown beside the nonstandard AMQP port $(<amqp.out); set --management-url"
	run -78 queue list -u "$forwarded"
	[ "$output" = "queue list: $refusal" ]
	run -78 exchange list -u "$forwarded"
	run -78 exchange route -u "$forwarded" amq.topic key
	run -78 queue stat -u "$forwarded" 'q*'
	run -78 queue wait -u "$forwarded" --drained q
	run -78 queue wait -u "$forwarded" --done q
	run -78 sandbox -u "$forwarded" true
	run -3 queue check -u "$forwarded" --max-unacked 1 q
	[[ $output == *"$refusal"* ]]
	run -1 grep /api/ api.out
	queue list -u "$forwarded" --management-url "$AMQP_MANAGEMENT_URL" q | grep ^q
}

@test "the refusal names AMQP_MANAGEMENT_URL where that variable applies" {
	queue declare q
	forward_beside management_mock.py
	AMQP_URL=$forwarded AMQP_MANAGEMENT_URL='' run -78 queue list
	[[ $output == *'; set --management-url or AMQP_MANAGEMENT_URL' ]]
	AMQP_URL=$forwarded queue list q | grep ^q
}

@test "beside a nonstandard AMQP port, a command that can do without the API goes on" {
	queue declare 'literal*'
	forward_beside management_mock.py
	run -0 queue info -u "$forwarded" 'literal*'
	[[ ${output//$'\n'/ } == *'nonstandard'*'--management-url'* ]]
	run -0 queue stat -u "$forwarded" 'literal*'
	[ "$output" = 'literal* 0 0' ]
	queue check -u "$forwarded" --max-ready 1 'literal*'
	queue delete -u "$forwarded" --if-empty 'literal*'
	run -1 grep /api/ api.out
}

@test "among several hosts, the API is sought only beside the standard port" {
	forward_beside management_mock.py
	run -69 queue list -u "amqp://me:pw@$host:5673,${host/.72./.73.}"
	[[ $output == *"${host/.72./.73.}:15672: nothing listens there"* ]]
	run -1 grep /api/ api.out
	queue list -u "amqp://me:pw@${host/.72./.73.}:5673,$host" | grep ^q
}

@test "a listing of a named API takes no counts from another cluster's AMQP port" {
	queue declare q
	forward_beside management_mock.py
	run -0 on_terminal "queue list -u $forwarded --management-url http://$host:15672"
	[[ ${lines[1]} =~ ^q\ +classic\ +3\  ]]
}

@test "move --target-url names the broker that failed" {
	queue declare q
	run -67 move --target-url "$AMQP_URL" q absent
	[[ $output == *"(target broker "*" port "[0-9]* ]]
	run -67 move --target-url "$AMQP_URL" absent q
	[[ $output == *"(source broker "*" port "[0-9]* ]]
}
