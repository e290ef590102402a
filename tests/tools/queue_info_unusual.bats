# SPDX-License-Identifier: MIT
# What queue info says of consumers that the broker describes only in part.

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

use_mock() { # STATE
	[ -n "${api:-}" ] || spawn_mock
	export AMQP_MANAGEMENT_URL=$api/holders-$1
}

@test "a shovel has no address" {
	use_mock shovel
	says q 'billing-1, address unknown, user app' 'held by billing-1 at an unknown address, with no'
	queue info -J q >report
	[ "$(json '[it["consumer_details"][0][name] for name in ("host", "port")]' report)" = '[null, null]' ]
}

@test "the acks of a consumer without a channel are unknown" {
	use_mock no-channel
	says q 'out unknown, delivered unknown' 'It was not possible to check alarms, consumers' \
		'The broker counts no deliveries or acks for a consumer without a channel, as with AMQP 1.0.'
	finds q ''
}

@test "queue list does not show the unknown acks of a consumer without a channel as 0" {
	spawn_mock
	[ "$(AMQP_MANAGEMENT_URL=$api/no-acks queue list | cut -f 1,7)" = $'hung\t0.0\nno-channel\tunknown' ]
	AMQP_MANAGEMENT_URL=$api/rates queue list
	run ! grep /rates/api/consumers mock.out
}

@test "the limit of 200 channels is stated" {
	use_mock crowd
	shows "Only the first 200 channels were fetched, so the other consumers' details are unknown." -W 120 q
	use_mock three
	run ! says q 'Only the first'
}

@test "a listed consumer that the queue does not count has timed out, unless it is new or at work" {
	queue declare q
	consume q hold 1
	await_consumers 60 1 q
	spawn_proxy --product RabbitMQ/4.3.0
	export AMQP_URL=$through$vhost
	use_mock timed-out
	finds q consumer_timeout
	says q 'the queue has taken its messages back, and sends it no more. One that has just subscribed can look the same.'
	for state in new-on-quorum resubscribed; do
		use_mock "$state"
		finds q ''
	done
	for api in "$api/holders-new-on-quorum" http://127.0.0.1:1; do
		[ "$(AMQP_MANAGEMENT_URL=$api queue info -J q | jq .consumer_timed_out)" = null ]
	done
}

# bats test_tags=slow
@test "a consumer of a quorum queue exceeds its timeout, alone or beside one that works" {
	can_delay || skip 'before RabbitMQ 4.3, the timeout closes the channel'
	keep_timers_set
	fill alone 10 --queue-type quorum --arg x-consumer-timeout=2000
	fill beside 5000 --queue-type quorum --arg x-consumer-timeout=5000
	consume alone hold 3
	consume beside hold 3
	consume beside ack 1
	for name in alone beside; do
		soon says "$name" 'A listed consumer has exceeded its consumer timeout: the queue has taken its messages back'
	done
}

@test "if neither a proxy nor the API reveals the broker's version, the report says so" {
	queue declare q
	spawn_proxy --product AMQProxy/3.1.3
	use_mock shovel
	AMQP_URL=$through$vhost says q "The broker's version is unknown, and so is its default delivery limit."
}
