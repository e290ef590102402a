# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The demo, the tests and the benchmark never connect to a broker that the user's environment names.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	[ "${BROKER_BACKEND:-}" != url ] || skip 'needs a broker of scripts/broker'
	cd "$BATS_TEST_TMPDIR" || return
	spawn decoy "$tests/helpers/decoy.py" 127.0.0.1 0 reset
	await 5 test -s decoy.out
	decoy=127.0.0.1:$(<decoy.out)
	mkdir -p config/rmq-tools
	printf '%s\nurl = amqp://%s\nmanagement-url = http://%s\n' '' "$decoy" "$decoy" '[daily]' "$decoy" "$decoy" |
		install -m 600 /dev/stdin config/rmq-tools/config
}

teardown() { end_spawned; }

# Runs a command as a user whose variables and contexts all name the decoy.
as_user() { # [NAME=VALUE...] COMMAND...
	outside_tests env {AMQP,RABBITMQ,CLOUDAMQP}_URL="amqp://$decoy" AMQP_MANAGEMENT_URL="http://$decoy" \
		AMQP_CONTEXT=daily XDG_CONFIG_HOME="$PWD/config" no_proxy='*' "$@"
}

decoy_is_untouched() { [ "$(wc -l <decoy.out)" -eq 1 ]; }

# A checkout that installs and builds nothing, and has the programs under test.
copy_checkout() {
	local bin
	bin=$(dirname "$(command -v send)")
	mkdir -p bin build/dev build/release
	cp -R "$tests"/../{scripts,docker-compose*.yml} .
	ln -s "$tests" tests
	ln -s "$bin" build/release/bin
	echo "subdirs(${RMQ_BUILT_TESTS:-$bin/../tests})" >build/dev/CTestTestfile.cmake
	echo '#!/bin/sh' | tee scripts/bootstrap | install /dev/stdin bin/cmake
	PATH=$PWD/bin:$PATH
}

@test "the decoy sees a program that the default context sends there" {
	XDG_CONFIG_HOME=$PWD/config spawn sender env -u AMQP_URL send x
	await_log accepted decoy.out
}

@test "bare bats and the Python runners refuse a foreign AMQP_URL, and name the opt-in" {
	run -1 as_user bats -f README "$tests/tools/examples.bats"
	[[ $output == *'cannot use AMQP_URL'*'BROKER_BACKEND=url'*'delete queues'* ]]
	for runner in endings/play.py links/play.py sweep/play.py topologies/run.py topologies/routing.py faults/ledger.py; do
		run -78 as_user /usr/bin/python3 "$tests/$runner"
		[[ $output == 'test: cannot use AMQP_URL'*'BROKER_BACKEND=url'* ]]
	done
	decoy_is_untouched
}

@test "on the broker of scripts/broker, bare bats and a runner use their own virtual hosts and no other variable" {
	send precious
	run -0 as_user AMQP_URL="$AMQP_URL" bats "$tests/tools/contexts.bats"
	run -0 as_user AMQP_URL="$AMQP_URL" "$tests/harness/in-vhost" sh -c 'send x && queue list && queue purge hello'
	[ "$(get_pika hello)" = precious ]
	decoy_is_untouched
}

@test "BROKER_BACKEND=url permits the broker of AMQP_URL, and no other" {
	as_user BROKER_BACKEND=url BROKER_DIR="$PWD/none" AMQP_URL="$AMQP_URL" "$tests/harness/in-vhost" send -q chosen x
	[ "$(get_pika chosen)" = x ]
	decoy_is_untouched
}

@test "a script that cannot start a broker names the opt-in and what it destroys" {
	copy_checkout
	cp -R "$tests/../bench" .
	echo 'private_up() { die 69 "cannot start"; }' >>scripts/broker.d/private.bash
	for script in scripts/demo scripts/test 'bench/run oneshot'; do
		run -69 as_user BROKER_BACKEND=private sh -c "$script"
		[[ $output == *'ignoring AMQP_URL'*'BROKER_BACKEND=url'*'delete queues'* ]]
	done
	decoy_is_untouched
}

# bats test_tags=slow
@test "the demo starts its own broker" {
	copy_checkout
	run -0 as_user scripts/demo
	[ "${lines[0]}" = 'demo: ignoring AMQP_URL, and starting a temporary broker' ]
	decoy_is_untouched
}

# bats test_tags=slow
@test "scripts/test starts its own broker, and keeps its log after a failure" {
	copy_checkout
	echo 'add_test(failing false)' >>build/dev/CTestTestfile.cmake
	run -1 as_user scripts/test -R '^(tools_contexts|tools_smoke.core|failing)$'
	[ "${lines[0]}" = 'test: ignoring AMQP_URL, and starting a temporary broker' ]
	[[ ${lines[-2]} == [1-9]*' passed, 1 failed,'* ]]
	[ "${lines[-1]}" = "test: the brokers' logs are in $PWD/build/dev/broker-logs" ]
	grep -q t_tools_smoke build/dev/broker-logs/*.log
	decoy_is_untouched
}

# bats test_tags=slow
@test "the benchmark starts its own broker" {
	build_plain bench
	run -0 as_user "$tests/../bench/run" oneshot --rounds 1
	[[ $output == *'run: ignoring AMQP_URL, and starting a temporary broker'*'| one message'* ]]
	decoy_is_untouched
}
