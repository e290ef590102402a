# SPDX-License-Identifier: MIT
# What queue info says about the messages of send --delay.
# bats file_tags=slow,oldbroker

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

counts() { # QUEUE COUNT MIN MAX
	queue info -J "$1" | grep "\"delayed_sends\":$2,\"delayed_sends_min\":$3,\"delayed_sends_max\":$4,"
}

@test "delayed messages are counted if they are certain to be the queue's, and otherwise bounded or unknown" {
	for name in mine other bystander; do queue declare --queue-type classic "$name"; done
	queue bind mine amq.direct key
	queue bind bystander amq.direct unused
	counts mine 0 0 0

	send --delay 1024 -q mine x
	send --delay 1024 -e amq.direct -r key x
	soon counts mine 2 2 2
	says mine 'send --delay  2 on the way'
	counts other 0 0 0
	run -0 queue info other
	[[ $output != *'send --delay'* ]]
	counts bystander null 0 2 # another exchange could lead there

	queue declare --queue-type classic --max-length 0 --overflow reject-publish full
	send --delay 1 -q full x
	soon counts full null 1 3
	# A late sample of the timer that the message has left can raise the bound again for some seconds.
	soon says full 'send --delay  unknown, at least 1, at most 3 (other destinations share rmq-delay.*)'
	soon counts mine null 0 2

	spawn_mock
	AMQP_MANAGEMENT_URL=$api/down counts mine null 0 null
	AMQP_MANAGEMENT_URL=$api/down says mine $'send --delay  unknown\n'
}
