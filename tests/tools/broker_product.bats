# SPDX-License-Identifier: MIT
# -v and queue info name the product that the broker reports. A proxy changes the report.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export AMQP_MANAGEMENT_URL=http://127.0.0.1:1 no_proxy='*'
	queue declare q
}

is_described() { # PRODUCT/VERSION TEXT JSON
	rm -f proxy.out
	spawn_proxy --product "$1"
	run -0 send -v -u "$through$vhost" -q q x
	[[ ${lines[0]} == "send: connected to 127.0.0.1 port "*", virtual host '${VHOST:-/}', user '"*"', $2" ]]
	run -0 queue info -u "$through$vhost" q
	[[ ${lines[1]} == "broker "*", $2" ]]
	queue info -J -u "$through$vhost" q >report 2>/dev/null
	[ "$(json '[it["product"], it["version"], it["supported"]]' report)" = "$3" ]
	AMQP_URL=$through$vhost run -0 send -q q x
	[ -z "$output" ]
}

@test "an older RabbitMQ and another product are called unsupported, but only on request" {
	local advice='(unsupported; use RabbitMQ 3.10 or later)'
	is_described RabbitMQ/3.9.13 "RabbitMQ 3.9.13 $advice" '["RabbitMQ", "3.9.13", false]'
	is_described LavinMQ/4.5.0 "LavinMQ 4.5.0 $advice" '["LavinMQ", "4.5.0", false]'
	is_described RabbitMQ/3.10.0 'RabbitMQ 3.10.0' '["RabbitMQ", "3.10.0", true]'
}

@test "what a broker does not report stays unknown" {
	is_described RabbitMQ/0.0.0 'RabbitMQ 0.0.0' '["RabbitMQ", "0.0.0", null]'
	is_described AMQProxy/3.1.3 'AMQProxy 3.1.3' '["AMQProxy", "3.1.3", null]'
	is_described /3.9.13 'unknown product 3.9.13' '[null, "3.9.13", null]'
	is_described RabbitMQ/ 'RabbitMQ of unknown version' '["RabbitMQ", null, null]'
}
