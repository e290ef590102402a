# SPDX-License-Identifier: MIT
# queue info finds no fault with healthy systems.

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

framework() { /usr/bin/python3 "$tests/helpers/frameworks.py" "$@"; }

# A quorum queue's first sample can count a message that has left, but lack the consumers. Their number is then unknown
# for a few seconds, so the first report that has it is the one to check.
only_lacks_consumer() { # QUEUE
	await 60 shows '^\{[^{]*"consumers":0,' -J "$1" >report
	[ "$(codes <report)" = no_consumer ] || { cat report; false; }
}

@test "a TTL retry loop claims no loss, and says when and where its messages go" {
	framework retry-loop loop classic
	finds loop no_consumer
	says loop "key 'job': arrives in queue loop-retry" "key 'loop': dropped"
	finds loop-retry no_consumer
	says loop-retry "The queue has no consumer. After 1 s, its messages are dead-lettered to exchange 'loop'."
	send -e loop-retry -r job again
	[ "$(receive -q loop -c 1 -W 60)" = again ]
}

@test "the queues of --setup and --delay claim no loss" {
	worker -q jobs --attempts 2 --delays 77s --setup
	send -q jobs --delay 3s later
	for name in $(queue list '*delay*' | cut -f 1) jobs jobs.dead jobs.retry.77s; do only_lacks_consumer "$name"; done
	says jobs.retry.77s "After 77 s, its messages are dead-lettered to queue 'jobs'."
}

# bats test_tags=slow
@test "the delay cascades of NServiceBus and Celery claim no loss" {
	framework nservicebus sales quorum | sed 1d >levels
	framework celery tasks classic | sed 1d >>levels
	[ "$(wc -l <levels)" -eq 56 ]
	send -e nsb.v2.delay-level-27 -r "$(printf '0.%.0s' {1..26})1.1.sales" due
	send -e celery_delayed_27 -r "$(printf '0.%.0s' {1..26})1.1.tasks" due
	for name in sales tasks; do [ "$(receive -q "$name" -c 1 -W 60)" = due ]; done
	while read -r name; do only_lacks_consumer "$name"; done <levels
	says celery_delayed_3 "': depends (their key or headers decide" 'It was not possible to check dead-letter routes.'
}

@test "figures from different moments raise no alarm" {
	spawn_mock
	for state in just-started restarted quick replaced not-listed-yet counter-lags backlog other-queue; do
		AMQP_MANAGEMENT_URL=$api/holders-$state finds q ''
	done
	AMQP_MANAGEMENT_URL=$api/holders-just-started says q 'It was not possible to check alarms, consumers'
	AMQP_MANAGEMENT_URL=$api/holders-gone finds q no_consumer
	AMQP_MANAGEMENT_URL=$api/in-transit finds q no_consumer
}

@test "the deliveries to a finished peek are not blamed on a new consumer" {
	spawn_mock
	for state in peeked peeked-by-get; do AMQP_MANAGEMENT_URL=$api/holders-$state finds q ''; done
}

@test "working through a redelivered backlog is no redelivery loop" {
	spawn_mock
	AMQP_MANAGEMENT_URL=$api/holders-all-redelivered finds q ''
}

@test "a worker that has lowered its prefetch is no unlisted holder" {
	spawn_mock
	AMQP_MANAGEMENT_URL=$api/holders-lowered-prefetch finds q ''
}

@test "an unknown client may be a worker that has lowered its prefetch, and unknown acks are not zero" {
	spawn_mock
	for state in unknown-client unknown-acks; do
		AMQP_MANAGEMENT_URL=$api/holders-$state run -0 queue info -J q
		[[ $output == *'"unacked_unlisted":null'* && $output == *'"findings":[]'* ]]
	done
}

# bats test_tags=slow
@test "quick consumers raise no alarm, from their start on" {
	need_steady_broker
	for type in classic quorum; do
		queue declare --queue-type "$type" "$type"
		consume "$type" ack 10
		consume "$type" ack 10
		await_consumers 60 2 "$type"
		seq 20000 >numbers
		spawn sender send -l -q "$type" --rate 20 -f numbers
	done
	for _ in {1..30}; do
		for type in classic quorum; do queue info -J "$type" >>reports; done
		sleep 0.5 # spreads the reports over several of the broker's samples
	done
	run -1 grep -E '"code":"(at_prefetch|not_|unlisted_holder|redelivering)' reports
	soon says classic ' acks a second' 'No problem was found with alarms, consumers,'
}
