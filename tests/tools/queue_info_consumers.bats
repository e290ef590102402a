# SPDX-License-Identifier: MIT
# What queue info observes of consumers. A case sets up several queues, which share the wait for statistics.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

consume() { spawn "$1" /usr/bin/python3 "$tests/tools/queue_info_consumer.py" "$@"; } # QUEUE BEHAVIOUR PREFETCH [channel]

@test "a hung consumer whose prefetch is per channel, as Celery's is" {
	limits_classic || skip 'RabbitMQ 4.3 has no prefetch per channel'
	fill celery 10 --queue-type classic
	consume celery hold 4 channel
	soon finds celery at_prefetch
	soon says celery 'Consumers hold 4 messages, and have acknowledged none'
}

@test "one consumer holds everything, or is the single active one" {
	fill greedy 300 --queue-type classic
	fill capped 2100 --queue-type quorum
	fill shared 4100 --queue-type quorum
	fill single 3 --queue-type quorum --single-active-consumer
	for name in greedy capped shared shared; do consume "$name" hold 0; done
	await_depth 60 0 greedy
	consume greedy ack 0
	consume single hold 1
	consume single hold 1
	soon says greedy 'consumers 2' 'One consumer, ' 'has no prefetch limit of its own, and holds all 300 unacknowledged messages.'
	soon finds greedy 'not_acknowledging no_prefetch'
	soon says capped 'holds all 2000 unacknowledged messages.' 'They get no more messages'
	soon says shared 'may hold most of the 4000'
	soon says single 'consumers 1 active, 1 waiting' 'Consumers hold 1 message,' 'They get no more messages'
}

@test "consumers that requeue, reject, drain, fall behind or do not acknowledge" {
	for name in requeue reject ack; do
		fill "$name" 5000 --queue-type classic
		consume "$name" "$name" 1
	done
	for name in behind careless idle; do queue declare --queue-type classic "$name"; done
	fill mixed 5000 --queue-type classic
	for behaviour in requeue requeue ack; do consume mixed "$behaviour" 1; done
	consume behind ack 1
	seq 20000 >numbers
	spawn sender sh -c 'exec send -l -q behind --rate 60 <numbers'
	consume careless no-ack 1
	consume idle ack 1
	soon says requeue 'Messages are redelivered ' ' times a second, and none is acknowledged.'
	[[ $output != *'no more messages'* ]]
	soon says mixed 'fewer are acknowledged.'
	soon says reject 'Consumers get ' ' messages a second, and have acknowledged none in the last few seconds.'
	soon says ack 'Consumers are busy with ' ' messages a second, and will drain the queue in about '
	[[ $output =~ about\ [0-9]+[hm][0-9]+[ms]\. && $output != *'acknowledged none'* ]]
	soon says behind ' messages a second, but ' ' arrive, so the backlog does not shrink.'
	soon says careless ', does not acknowledge' 'A consumer does not acknowledge, so the messages sent to it are lost if it fails.'
	[[ $output != *prefetch* ]]
	soon says idle 'findings      No problem was found with alarms, consumers, held messages, limits, dead-letter routes or policies.'
}

@test "a rate of zero proves nothing about a consumer that has just got its first message" {
	spawn_mock
	AMQP_MANAGEMENT_URL=$api/just-started says q 'It was not possible to check alarms, consumers' \
		'Consumers hold 1 message, which is their limit. The statistics do not show yet whether they make progress.'
}

# shellcheck disable=SC2154 # set by spawn
@test "a consumer without acks that has stopped reading" {
	queue declare --queue-type classic blocked
	consume blocked no-ack 0
	await_consumers 60 1 blocked
	kill -STOP "$blocked_pid"
	printf '%020000d\n' {1..2000} | send -l -q blocked
	soon says blocked 'Messages are ready, but no consumer has taken one in the last few seconds.'
}

@test "another user's connection is not taken for an expired password" {
	need_control ctl
	fill foreign 3 --queue-type classic
	consume foreign hold 1
	consume foreign hold 1
	add_guest info_manager
	"$broker" ctl set_user_tags info_manager management
	soon says foreign 'Consumers hold 2 messages, and have'
	printf '#!/bin/sh\nmkdir asked && echo secret\n' >password
	chmod +x password
	AMQP_URL=${guest_url/:secret/} run -0 queue info -v --password-command ./password foreign
	delete_guest info_manager
	[[ $output == *'name unknown'*'Consumers hold 2 messages'* && $output != *mkdir* && $output != *'not possible'* ]]
	[ "$(grep -c /api/connections/ <<<"$output")" -eq 1 ]
}
