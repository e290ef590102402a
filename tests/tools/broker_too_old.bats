# SPDX-License-Identifier: MIT
# scripts/test stops before the build if the broker is too old. A copy of the scripts has a bootstrap that ends the run.
# shellcheck disable=SC2030,SC2031 # each case has its own environment

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	cp -R "$tests/../scripts" .
	stand_in scripts/bootstrap 'exit 99'
	export BROKER_DIR=$PWD/state
}

stand_in() { # FILE BODY
	mkdir -p "${1%/*}"
	printf '#!/bin/sh\n%s\n' "$2" >"$1"
	chmod +x "$1"
}

refuses() { # VERSION
	run -69 scripts/test
	[ "${lines[0]}" = "test: cannot test with RabbitMQ $1: the tests need 3.10 or later. Do one of these:" ]
	[[ $output == *Docker*RABBITMQ_SBIN*AMQP_URL* ]]
}

@test "the version of the installed server, also of one that bootstrap has just installed" {
	export AMQP_URL='' BROKER_BACKEND=private RABBITMQ_SBIN=$PWD/server/sbin
	stand_in server/sbin/rabbitmq-server 'exit 1'
	run -99 scripts/test
	mkdir -p server/plugins/rabbit-3.10.8
	run -99 scripts/test
	rmdir server/plugins/rabbit-3.10.8
	stand_in scripts/bootstrap 'mkdir -p server/plugins/rabbit-3.9.13'
	refuses 3.9.13
}

@test "the version of the package that would be installed" {
	export AMQP_URL='' BROKER_BACKEND=private PATH=$PWD/bin:$PATH
	echo 'private_sbin() { false; }' >>scripts/broker.d/private.bash
	stand_in bin/apt-cache 'echo "  Candidate: 3.9.13-1ubuntu0.22.04.2"'
	refuses 3.9.13
}

@test "the version in an image's tag" {
	export AMQP_URL='' BROKER_BACKEND=docker
	RABBITMQ_TAG=3.9-management refuses 3.9
	for tag in 3.13-management 3-management latest; do RABBITMQ_TAG=$tag run -99 scripts/test; done
}

# shellcheck disable=SC2154 # set by spawn_proxy
# bats test_tags=oldbroker
@test "the version that the broker of AMQP_URL announces" {
	export BROKER_BACKEND=url
	[ "$(scripts/broker version)" = "$(peer version)" ]
	run -99 scripts/test
	spawn_proxy --product RabbitMQ/3.8.2
	AMQP_URL=$through refuses 3.8.2
	rm proxy.out
	spawn_proxy --product LavinMQ/2.4.0
	AMQP_URL=$through run -1 scripts/broker version
}
