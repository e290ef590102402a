# SPDX-License-Identifier: MIT
# Where queue info says that dead letters go. tests/topologies compares such answers with the broker.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load queue_info

classic() { queue declare --queue-type classic "$@"; }

@test "without a dead-letter key, the keys of the queue's bindings and its name count" {
	exchange declare own direct
	classic sink
	classic keyless --dead-letter-exchange own
	queue bind keyless amq.direct new
	queue bind sink own failed
	says keyless "bound to    queue sink, key 'failed'" "key 'new': dropped" "key 'keyless': dropped" \
		"Dead letters are dropped, because exchange 'own' has no binding for them."
	queue bind sink own new
	says keyless "key 'new': arrives in queue sink" "key 'keyless': dropped"
	finds keyless no_consumer
	queue bind keyless amq.topic '*'
	finds keyless no_consumer
	says keyless "key like '*': depends (their key or headers decide the route at exchange 'own')"
	queue bind keyless amq.direct keyless
	finds keyless 'no_consumer dead_letters_at_risk'
	says keyless "Dead letters with the key 'keyless' are dropped"
}

@test "a return exchange does not hide the loss of messages that come by name" {
	classic returned --dead-letter-exchange amq.direct
	classic sink
	queue bind sink amq.direct elsewhere
	exchange declare returned.rmq-return fanout
	queue bind returned returned.rmq-return
	finds returned 'no_consumer dead_letters_at_risk'
}

@test "only the binding to the queue's own return exchange is marked" {
	classic marked
	for name in marked.rmq-return marked.rmq-returns; do
		exchange declare "$name" fanout
		queue bind marked "$name"
	done
	says marked "exchange marked.rmq-return, key '' (return exchange; do not copy this binding)" \
		"exchange marked.rmq-returns, key ''"$'\n'
	queue info -J marked >report
	[ "$(json '[b["return_exchange"] for b in sorted(it["bindings"], key=lambda b: b["exchange"])]' report)" = '[true, false]' ]
}

@test "with many bindings on both sides, the remaining keys are unchecked" {
	exchange declare wide topic
	classic wide --dead-letter-exchange wide
	classic sink
	/usr/bin/python3 -c 'import os, pika
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
for i in range(400):
    channel.queue_bind("wide", "amq.topic", f"k{i}.*")
    channel.queue_bind("sink", "wide", f"k{i}.*")'
	says wide 'arrives in queue sink' 'unchecked (too many routes' 'It was not possible to check dead-letter routes.'
	finds wide no_consumer
}

@test "a topic binding must match" {
	exchange declare topics topic
	classic sink
	classic billing --dead-letter-exchange topics --dead-letter-routing-key billing.dead
	queue bind sink topics 'orders.*'
	finds billing 'no_consumer dead_letters_unroutable'
	queue bind sink topics '#.dead'
	finds billing no_consumer
}

@test "bindings between exchanges, and alternate exchanges" {
	exchange declare first direct --alternate-exchange spare
	exchange declare second fanout
	classic sink
	classic chained --dead-letter-exchange first
	says chained "are dropped, because exchange 'spare' does not exist."
	exchange declare spare fanout
	queue bind sink spare
	says chained 'alternate spare' 'arrives in queue sink'
	exchange bind second first chained
	says chained "are dropped, because exchange 'second' has no binding for them."
	exchange bind first second
	says chained "are dropped, because the route leads back to exchange 'first'."
}

@test "a cycle drops messages unless a consumer rejects them" {
	leads() { classic "$1" --dead-letter-exchange '' --dead-letter-routing-key "${@:2}"; }
	leads ping pong --message-ttl 1s
	leads pong ping --message-ttl 1s
	finds ping 'no_consumer dead_letter_cycle'
	says ping "Unless they are consumed in time, dead letters with the key 'pong' are dropped, because they would return to queue 'ping' in a cycle without a rejection."
	leads work backoff
	leads backoff work --message-ttl 1s
	finds work no_consumer
	finds backoff no_consumer
}

# bats test_tags=oldbroker
@test "an old broker drops dead letters on their way to a stream" {
	local answer='arrives in queue archive'
	queue declare --queue-type stream archive
	classic archived --dead-letter-exchange '' --dead-letter-routing-key archive
	[[ $(peer version) != 3.1[01].* ]] ||
		answer="dropped (stream 'archive' takes only at-least-once dead letters before RabbitMQ 3.12)"
	says archived "$answer"
}

@test "a full target, and routes that cannot be checked" {
	fill brimming 1 --queue-type classic --max-length 1 --overflow reject-publish
	classic feeder --dead-letter-exchange '' --dead-letter-routing-key brimming
	for i in {1..7}; do exchange declare "maze$i" fanout; done
	for pair in maze{1..7}:maze{1..7}; do exchange bind "${pair%:*}" "${pair#*:}"; done
	classic lost --dead-letter-exchange maze1
	says lost 'unchecked (too many routes lead to exchange' 'It was not possible to check dead-letter routes.'
	soon says feeder "depends (queue 'brimming' is full)"
	spawn_mock
	classic q
	AMQP_MANAGEMENT_URL=$api/dlx-unread says q "unchecked (exchange 'x' could not be read)"
	AMQP_MANAGEMENT_URL=$api/dlx-plugin says q "unchecked (exchange 'q' has a type whose rules are unknown)"
	AMQP_MANAGEMENT_URL=$api/dlx-no-policy says q "unchecked (queue 'q' is down, or its policy or length is unknown)"
}
