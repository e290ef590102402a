# SPDX-License-Identifier: MIT
# queue info, the hints that lead to it, and current counts in queue list.

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

@test "queue info shows current counts and bindings, and takes no message" {
	queue declare --queue-type classic --message-ttl 1h plain
	queue bind plain amq.topic $'a.\e'
	seq 3 | send -l -q plain
	run -0 queue info plain
	[ "${lines[0]}" = 'queue         plain, type classic, durable' ]
	[[ $output == *'message-ttl = 3600000 (argument)'*'ready 3, '*"exchange amq.topic, key 'a.\\033'"*'The queue has no consumer.'* ]]
	[[ $output == *'per second'*'unknown (needs a classic queue, timestamps and statistics)'*'retry, dead   none'* ]]
	run -0 receive -q plain -c 3 -J
	[[ $output != *'"redelivered":true'* ]]
	run -67 queue info absent
}

@test "the consumer that holds a message without acks comes first, and the remainder last" {
	spawn_mock
	AMQP_MANAGEMENT_URL=$api/holders-three says q '
consumers     billing-2, 127.0.0.1:60001, user app, prefetch 1
                holds 1, no acks
              billing-1, 127.0.0.1:60000, user app, prefetch 1
                holds 1, 3.8 acks a second
              5 more are held by no listed consumer' \
		'Messages are held by billing-2 at 127.0.0.1:60001, with no acknowledgement for 10 s or more and no room for another message. A long job looks the same.' \
		'Messages are held by a cancelled consumer, a client that uses basic.get, or an rmq worker that has unsubscribed while it is busy.'
	AMQP_MANAGEMENT_URL=$api/holders-three finds q 'at_prefetch unlisted_holder'
	AMQP_MANAGEMENT_URL=$api/holders-many-more says q 'at least 40 more are held'
}

# bats test_tags=timing
@test "at the time limit, the report is printed with the rest as unknown" {
	spawn_mock
	run -0 queue info -W 3 --management-url "$api/holders-slow" q
	[[ $output == *'holds unknown'*'The management API did not answer every request in time, so the rest is unknown.'* ]]
	[ "$(grep -c /api/channels/ mock.out)" -le 16 ]
}

# bats test_tags=oldbroker
@test "queue check serves a monitoring user who has no permissions" {
	need_control ctl
	fill watched 7 --queue-type classic
	add_guest rmq-test-info_monitor '^$' '^$' '^$'
	if can_delay; then
		AMQP_URL=$guest_url run -3 queue check watched
		[[ $output == *'ready unknown'*refused*"lacks the 'management' tag"* ]]
	fi
	"$broker" ctl set_user_tags rmq-test-info_monitor monitoring
	AMQP_URL=$guest_url run -2 queue check --max-ready 5 watched absent
	[[ $output == *'watched: ready 7 (max 5)'*'absent: no such queue'* ]]
	AMQP_URL=$guest_url run -0 queue check --max-ready 7 --max-unacked 0 watched
	delete_guest rmq-test-info_monitor
}

# bats test_tags=slow
@test "limits without a dead-letter exchange, and dead letters that reach no queue" {
	queue declare --queue-type quorum --delivery-limit 3 --message-ttl 1h --max-length 5 limited
	await 60 finds limited 'no_consumer delivery_limit_drops ttl_drops length_limit_drops'
	says limited 'dropped (no dead-letter exchange)' \
		'Messages that exceed the length limit are dropped, because there is no dead-letter exchange.'
	queue declare --queue-type classic --max-length 5 --overflow reject-publish refusing
	await 60 finds refusing 'no_consumer length_limit_rejects'
	says refusing 'At its length limit the queue refuses new messages.'
	queue declare --queue-type classic --dead-letter-exchange '' --dead-letter-routing-key nobody named
	finds named 'no_consumer dead_letters_unroutable'
	says named "Dead letters are dropped, because queue 'nobody' does not exist."
	queue declare --queue-type classic --message-ttl 1h --dead-letter-exchange dlx --dead-letter-routing-key k routed
	finds routed 'no_consumer dead_letter_exchange_missing'
	says routed "Dead letters reach no queue, because exchange 'dlx' does not exist."
	exchange declare dlx direct
	says routed "exchange 'dlx' has no binding for them."
	finds routed 'no_consumer dead_letters_unroutable'
	queue bind limited dlx other
	finds routed 'no_consumer dead_letters_unroutable'
	queue bind limited dlx k
	soon finds routed 'no_consumer dead_letters_expire'
	says routed "they expire in queue 'limited', which has no dead-letter exchange"
	shows 'bound to +queue limited' routed
}

# bats test_tags=slow
@test "consumers at their prefetch, also for a user who may not see their connections" {
	need_control ctl
	queue declare --queue-type classic busy
	for _ in 1 2 3; do publish_pika '' busy x '{"timestamp": 1000}'; done
	spawn w worker -q busy -p 1 --connection-name billing -- sleep 600
	await 60 finds busy at_prefetch
	soon says busy 'Messages are held by billing at '
	await 60 shows '^consumers +billing, .*:[0-9]+, user .*, prefetch 1$' busy
	await 60 shows '^oldest +[0-9]{10} s$' busy
	add_guest rmq-test-info_reader
	AMQP_URL=$guest_url shows "lacks the 'management' tag" busy
	"$broker" ctl set_user_tags rmq-test-info_reader management
	AMQP_URL=$guest_url shows '^consumers +name unknown, .*prefetch 1$' busy
	delete_guest rmq-test-info_reader
}

# bats test_tags=slow
@test "retry queues, effective settings, and a policy that reaches too far" {
	need_control ctl vhosts
	worker -q jobs --attempts 2 --delays 77s --setup
	send -q jobs.dead x
	exchange declare jobs.rmq-return fanout
	queue bind jobs jobs.rmq-return
	await 60 shows 'jobs.retry.77s: ready 0' jobs
	await 60 shows 'jobs.dead: ready 1' jobs
	"$broker" ctl set_policy -p "$VHOST" wide '^jobs' '{"delivery-limit": 5, "dead-letter-exchange": "other"}'
	await 60 finds jobs 'no_consumer policy_on_retry_queue policy_on_return_exchange'
	await 60 says jobs "'wide' reaches retry or dead queues, such as" 'Its delivery-limit can drop or delay their messages.' \
		"'wide' reaches the return exchange" 'If it federates, returned messages are copied to the other site.'
	await 60 shows 'delivery-limit = 5 \(policy\)' jobs
	shows "dead-letter-exchange = '' \\(argument\\)" jobs
	"$broker" ctl clear_policy -p "$VHOST" wide
}

# bats test_tags=slow
@test "without the API, the rest is unknown" {
	spawn_mock
	queue declare --queue-type classic --message-ttl 1h bare
	AMQP_MANAGEMENT_URL=$api/down says bare 'ready unknown' 'operator policy unknown' \
		'findings      It was not possible to check alarms, consumers, held messages, limits, dead-letter routes or policies on retry queues.' \
		"Settings, rates, bindings, consumers' details and retry queues need the management API" \
		"AMQP reports no messages and no consumers, as it also does for an unavailable queue; 'queue stat' verifies that."
	AMQP_MANAGEMENT_URL=$api/fine says bare 'unexpected reply'
	AMQP_MANAGEMENT_URL=$api/unknown says bare 'not found there, or the user has no permissions for the virtual host'
	: >libcurl.so.4
	: >libcurl-gnutls.so.4
	LD_LIBRARY_PATH=$PWD says bare 'libcurl is not available'
	send -q bare x
	run -0 queue info -J --management-url "$api/down" bare
	[[ $output == *'"type":null,"ready":1,"unacked":null,"consumers":0,'*'need the management API: '* ]]
	[[ $output == *'"settings":null,"related_queues":null,"bindings":null,"dead_letters":null,'* ]]
}

# bats test_tags=slow
@test "looking does not keep a queue from expiring" {
	has_expired() { on_terminal 'queue list brief' && ! queue info brief; }
	queue declare --queue-type classic --expires 4s brief
	await 60 has_expired
}

# bats test_tags=slow
@test "a short list has current ready counts, and mentions the lag only on a terminal" {
	queue declare --queue-type classic fresh
	seq 7 | send -l -q fresh
	run -0 typed 'queue list fresh'
	[[ $output =~ fresh\ +classic\ +7\ .*'unacked and the rates can lag by 10 s or more' ]]
	await 60 sh -c 'queue list -J fresh | grep "ready.:7"'
	queue purge fresh
	run -0 typed 'queue list fresh 2>errors; cat errors'
	[[ $output =~ fresh\ +classic\ +0\  && $output != *lag* ]]
}

# bats test_tags=slow
@test "first guesses point to the right command" {
	run -64 typed 'queue consumers q; queue bindings q; exchange info e; send -e amq.direct -r none x; queue declare --queue=x'
	[[ $output == *"'consumers': use info"*"'bindings': use info"*"'info': use list"* ]]
	[[ $output == *"(NO_ROUTE; see 'rmq exchange route')"*"--queue: the queue's name is an operand"* ]]
	run -64 on_terminal 'queue declare --queue x'
	[[ $output == *"the queue's name is an operand"* ]]
}

# bats test_tags=slow
@test "an API that knows only a part says which" {
	spawn_mock
	queue declare --queue-type classic q
	AMQP_MANAGEMENT_URL=$api/no-search says q 'The list of retry queues may be incomplete.' 'bindings      unknown'
	AMQP_MANAGEMENT_URL=$api/absent says q 'unacked unknown' 'dead letters  unknown' \
		"The broker's statistics are disabled (management_agent.disable_metrics_collector), so rates, ages, consumers' details and, on older brokers, policies are unknown."
	AMQP_MANAGEMENT_URL=$api/unsampled says q "The broker's statistics lag; try again in 10 seconds."
	AMQP_MANAGEMENT_URL=$api/minority says q 'ready unknown' "The queue is unavailable: its state is 'minority'." \
		'The queue was not counted over AMQP, so its counts can lag.'
	AMQP_MANAGEMENT_URL=$api/minority run -0 typed 'queue list'
	[[ $output == *"counts can lag by 10 s or more; 'queue stat' has current ones"* ]]
}

# bats test_tags=slow
@test "a consumer on standby has no capacity, and a long list is cut on a terminal" {
	queue declare --queue-type classic --single-active-consumer single
	seq 3 | send -l -q single
	spawn first worker -q single -p 1 -- sleep 600
	spawn second worker -q single -p 1 -- sleep 600
	await 60 shows 'on standby' single
	await 60 finds single at_prefetch
	for key in {1..12}; do queue bind single amq.direct "$key"; done
	run -0 on_terminal 'queue info single'
	[[ $output == *'and 2 more, which -J shows'* ]]
}

# bats test_tags=slow
@test "a consumer that the API does not list is explained" {
	spawn_mock
	queue declare --queue-type classic q
	spawn consumer receive -q q
	await_consumers 30 1 q
	AMQP_MANAGEMENT_URL=$api/unlisted says q \
		'The broker counts more consumers than it lists: its statistics lag, or a cancelled consumer still holds messages.'
}
