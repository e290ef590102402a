/* SPDX-License-Identifier: MIT */
/* What a session asks on its second channel: to verify a count, and to check an idle consumer. */
#include <stdio.h>
#include <string.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "peer.h"

#define QUORUM "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' of queue type rabbit_quorum_queue"
#define CLASSIC "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' of queue type rabbit_classic_queue"
#define STREAM "PRECONDITION_FAILED - consumer prefetch count is not set for stream queue 'q'"

enum { INTERVAL = 15000 };

/* Without heartbeats in the way. */
static void
accept_session(struct peer *p)
{
	p->channel = 0;
	peer_accept(p);
	peer_expect_header(p);
	peer_start(p, "PLAIN");
	peer_expect(p, AMQP_CONNECTION_START_OK_METHOD);
	peer_tune(p, 2047, 131072, 0);
	peer_expect(p, AMQP_CONNECTION_TUNE_OK_METHOD);
	peer_expect(p, AMQP_CONNECTION_OPEN_METHOD);
	peer_ok(p, AMQP_CONNECTION_OPEN_OK_METHOD);
	peer_channel(p);
}

static void
start(struct peer *p, uint16_t prefetch)
{
	peer_listen(p, &(struct rmq_config){ .heartbeat = 3600000 });
	if (prefetch > 0)
		rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = prefetch });
	accept_session(p);
	if (prefetch > 0)
		peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

static void
report(struct peer *p, uint16_t channel, uint32_t messages, uint32_t consumers)
{
	p->channel = channel;
	peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);
	peer_send(p, AMQP_QUEUE_DECLARE_OK_METHOD, &(amqp_queue_declare_ok_t){ peer_string("q"), messages, consumers });
}

static void
open_second(struct peer *p)
{
	p->channel = INSPECT_CHANNEL;
	peer_expect(p, AMQP_CHANNEL_OPEN_METHOD);
	peer_ok(p, AMQP_CHANNEL_OPEN_OK_METHOD);
}

static void
refuse(struct peer *p, amqp_method_number_t id, int code, const char *text)
{
	open_second(p);
	if (id == AMQP_BASIC_CONSUME_METHOD)
		assert_int_equal(((amqp_basic_qos_t *)peer_expect(p, AMQP_BASIC_QOS_METHOD))->prefetch_count, 0);
	peer_expect(p, id);
	peer_refuse_step(p, code, text, id);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
}

static void
find_empty(struct peer *p)
{
	peer_expect(p, AMQP_BASIC_GET_METHOD);
	peer_send(p, AMQP_BASIC_GET_EMPTY_METHOD, &(amqp_basic_get_empty_t){ peer_string("") });
}

static void
expect_count(struct peer *p, enum rmq_count count, uint32_t messages)
{
	const struct peer_event *e = peer_event(p, RMQ_ANSWERED);

	assert_int_equal(e->count, count);
	assert_int_equal(e->messages, messages);
}

static void
send_zeros(struct peer *p)
{
	p->channel = CHANNEL;
	peer_send(p, AMQP_QUEUE_DECLARE_OK_METHOD, &(amqp_queue_declare_ok_t){ peer_string("q"), 0, 0 });
	peer_turns(p);
}

/* The first queue has no leader, the second refuses basic.get, and the third is therefore asked again. */
static void
test_counts_are_pipelined(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .heartbeat = 3600000 });
	for (int i = 0; i < 3; i++)
		rmq_count_queue(p.mq, "q");
	accept_session(&p);
	peer_event(&p, RMQ_READY);
	for (int i = 0; i < 3; i++)
		peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_wait(&p, 250);
	for (int i = 0; i < 3; i++)
		send_zeros(&p);
	expect_count(&p, RMQ_COUNT_UNKNOWN, 0);
	open_second(&p);
	peer_expect(&p, AMQP_BASIC_GET_METHOD);
	peer_expect(&p, AMQP_BASIC_GET_METHOD);
	peer_refuse_step(&p, AMQP_ACCESS_REFUSED, "ACCESS_REFUSED", AMQP_BASIC_GET_METHOD);
	peer_expect(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	peer_no_event(&p);
	open_second(&p);
	find_empty(&p);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	peer_close(&p);
}

static void
test_only_zeros_are_verified(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	rmq_count_queue(p.mq, "q");
	report(&p, CHANNEL, 3, 0);
	expect_count(&p, RMQ_COUNT_EXACT, 3);
	rmq_count_queue(p.mq, "q");
	report(&p, CHANNEL, 0, 1);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	rmq_look_at_queue(p.mq, "q");
	report(&p, CHANNEL, 0, 0);
	expect_count(&p, RMQ_COUNT_UNKNOWN, 0);
	rmq_count_queue(p.mq, "q");
	report(&p, CHANNEL, 0, 0);
	open_second(&p);
	peer_no_event(&p);
	find_empty(&p);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	peer_close(&p);
}

static void
test_late_zero_takes_no_message(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	rmq_count_queue(p.mq, "q");
	peer_wait(&p, 2000);
	report(&p, CHANNEL, 0, 0);
	expect_count(&p, RMQ_COUNT_UNKNOWN, 0);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_fetched_message_is_requeued(void **state)
{
	const amqp_basic_nack_t *nack;
	struct peer p;

	(void)state;
	start(&p, 0);
	rmq_count_queue(p.mq, "q");
	report(&p, CHANNEL, 0, 0);
	open_second(&p);
	assert_false(((amqp_basic_get_t *)peer_expect(&p, AMQP_BASIC_GET_METHOD))->no_ack);
	peer_send(&p, AMQP_BASIC_GET_OK_METHOD, &(amqp_basic_get_ok_t){
	    .delivery_tag = 1, .exchange = peer_string(""), .routing_key = peer_string("q"), .message_count = 99 });
	peer_frame(&p, FRAME_HEADER, INSPECT_CHANNEL, "\0\x3c\0\0\0\0\0\0\0\0\0\1\0\0", 14);
	peer_frame(&p, FRAME_BODY, INSPECT_CHANNEL, "x", 1);
	nack = peer_expect(&p, AMQP_BASIC_NACK_METHOD);
	assert_true(nack->delivery_tag == 1 && nack->requeue);
	expect_count(&p, RMQ_COUNT_EXACT, 100);
	peer_no_event(&p);
	peer_close(&p);
}

static void
test_zero_beside_consumers(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	rmq_verify_empty(p.mq, "q");
	report(&p, CHANNEL, 0, 1);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, CLASSIC);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	rmq_verify_empty(p.mq, "q");
	report(&p, CHANNEL, 0, 1);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, QUORUM);
	open_second(&p);
	peer_expect(&p, AMQP_BASIC_GET_METHOD);
	peer_wait(&p, 5000);
	expect_count(&p, RMQ_COUNT_UNKNOWN, 0);
	peer_close(&p);
}

static void
test_consumer_is_not_counted(void **state)
{
	static const struct { const char *type; enum rmq_count count; } queues[] = {
		{ QUORUM, RMQ_COUNT_UNKNOWN }, { STREAM, RMQ_COUNT_STREAM },
	};
	struct peer p;

	(void)state;
	for (size_t i = 0; i < sizeof queues / sizeof *queues; i++) {
		start(&p, 1);
		rmq_count_queue(p.mq, "q");
		report(&p, CHANNEL, 0, 0);
		refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, queues[i].type);
		expect_count(&p, queues[i].count, 0);
		rmq_count_queue(p.mq, "q");
		report(&p, CHANNEL, 0, 0);
		expect_count(&p, queues[i].count, 0);
		peer_close(&p);
	}
}

static void
test_channel_limit(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	rmq_count_queue(p.mq, "q");
	report(&p, CHANNEL, 0, 0);
	peer_turns(&p);
	peer_close_connection(&p, 530, "NOT_ALLOWED - number of channels opened for user 'u' has reached the maximum");
	accept_session(&p);
	peer_event(&p, RMQ_READY);
	report(&p, CHANNEL, 0, 0);
	expect_count(&p, RMQ_COUNT_EXACT, 0);
	peer_close(&p);
}

static void
await_check(struct peer *p)
{
	peer_turns(p);
	peer_wait(p, INTERVAL - 3000);
	peer_expect_nothing(p);
	peer_wait(p, 3000);
}

/* The reason names the broker's address between these two texts. */
static void
expect_lost(struct peer *p, const char *before, const char *after)
{
	char text[256];

	snprintf(text, sizeof text, "%s%s:%u%s", before, p->host.name, p->host.port, after);
	assert_string_equal(peer_event(p, RMQ_LOST)->text, text);
}

static void
test_idle_quorum_queue(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 1);
	await_check(&p);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, QUORUM);
	open_second(&p);
	for (int i = 0; i < 4; i++) {
		find_empty(&p);
		await_check(&p);
	}
	peer_expect(&p, AMQP_BASIC_GET_METHOD);
	peer_no_event(&p);
	peer_wait(&p, 10000);
	expect_lost(&p, "queue 'q' does not respond through ", ", which may be cut off from its cluster");
	peer_close(&p);
}

/* Only channel.open is answered at once. */
static int64_t
answer_time_after(int64_t ms)
{
	struct peer p;
	int64_t answer_time;

	peer_listen(&p, &(struct rmq_config){ .heartbeat = 3600000 });
	rmq_declare_queue(p.mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_FIND });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 1 });
	accept_session(&p);
	peer_turns(&p);
	peer_wait(&p, ms);
	report(&p, 1, 0, 0);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	answer_time = rmq_answer_time(p.mq);
	peer_close(&p);
	return answer_time;
}

static void
test_slow_declaration_is_no_round_trip(void **state)
{
	(void)state;
	assert_in_range(answer_time_after(8000), 0, 4000);
}

static void
test_reply_of_a_pooling_proxy_is_no_round_trip(void **state)
{
	(void)state;
	assert_in_range(answer_time_after(20), 20, 4000);
}

static void
test_idle_without_acks(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .heartbeat = 3600000 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .no_ack = true });
	accept_session(&p);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	await_check(&p);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, QUORUM);
	open_second(&p);
	find_empty(&p);
	peer_close(&p);
}

static void
test_idle_single_active_consumer(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 1);
	await_check(&p);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, QUORUM);
	refuse(&p, AMQP_BASIC_GET_METHOD, 405, "RESOURCE_LOCKED - cannot obtain access");
	await_check(&p);
	open_second(&p);
	for (uint32_t i = 0; i < 5; i++) {	/* single failures are no reason */
		report(&p, INSPECT_CHANNEL, 0, i % 2);
		await_check(&p);
	}
	peer_no_event(&p);
	report(&p, INSPECT_CHANNEL, 0, 0);
	expect_lost(&p, "queue 'q' no longer knows this consumer: it has no leader, or ",
	    " is cut off from its cluster");
	peer_close(&p);
}

/* Retention shortens a stream, and a node without its leader reports 0. */
static void
test_idle_stream(void **state)
{
	static const uint32_t lengths[] = { 9, 9, 7, 0, 7, 7, 8 };
	struct peer p;

	(void)state;
	start(&p, 1);
	await_check(&p);
	refuse(&p, AMQP_BASIC_CONSUME_METHOD, 406, STREAM);
	open_second(&p);
	for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
		report(&p, INSPECT_CHANNEL, lengths[i], 0);
		await_check(&p);
	}
	peer_no_event(&p);
	report(&p, INSPECT_CHANNEL, 8, 0);
	expect_lost(&p, "stream 'q' has grown, but ", " delivers nothing");
	peer_close(&p);
}

static void
test_idle_listener(void **state)
{
	const amqp_exchange_declare_t *look;
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .heartbeat = 3600000 });
	rmq_declare_queue(p.mq, &(struct rmq_queue){ 0 });
	rmq_bind(p.mq, &(struct rmq_binding){ .exchange = "logs", .routing_key = "k" });
	rmq_consume(p.mq, &(struct rmq_consumer){ .prefetch = 1 });
	accept_session(&p);
	report(&p, 0, 0, 0);
	peer_expect(&p, AMQP_QUEUE_BIND_METHOD);
	peer_ok(&p, AMQP_QUEUE_BIND_OK_METHOD);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	await_check(&p);
	open_second(&p);
	look = peer_expect(&p, AMQP_EXCHANGE_DECLARE_METHOD);
	assert_true(look->passive && look->nowait);
	assert_true(((amqp_queue_bind_t *)peer_expect(&p, AMQP_QUEUE_BIND_METHOD))->nowait);
	assert_true(((amqp_queue_unbind_t *)peer_expect(&p, AMQP_QUEUE_UNBIND_METHOD))->routing_key.len > 1);
	peer_ok(&p, AMQP_QUEUE_UNBIND_OK_METHOD);
	await_check(&p);
	peer_no_event(&p);
	peer_refuse_step(&p, 404, "NOT_FOUND - no exchange 'logs' in vhost '/'", AMQP_EXCHANGE_DECLARE_METHOD);
	assert_string_equal(peer_event(&p, RMQ_LOST)->text, "exchange 'logs' was deleted");
	peer_close(&p);
}

static void
test_busy_consumer_is_not_checked(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 1);
	peer_deliver(&p, 1, "c0", rmq_bytes("job"), 100);
	peer_event(&p, RMQ_DELIVERED);
	for (int i = 0; i < 3; i++)
		await_check(&p);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_type_probe_is_accepted(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 1);
	await_check(&p);
	open_second(&p);
	peer_expect(&p, AMQP_BASIC_QOS_METHOD);
	peer_ok(&p, AMQP_BASIC_QOS_OK_METHOD);
	peer_expect(&p, AMQP_BASIC_CONSUME_METHOD);
	peer_send(&p, AMQP_BASIC_CONSUME_OK_METHOD, &(amqp_basic_consume_ok_t){ peer_string("probe") });
	assert_string_equal(peer_event(&p, RMQ_LOST)->text, "the broker does not report the type of queue 'q'");
	accept_session(&p);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	await_check(&p);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
count_slowly(struct peer *p)
{
	rmq_count_queue(p->mq, "q");
	peer_wait(p, 3000);
	report(p, CHANNEL, 0, 0);
	expect_count(p, RMQ_COUNT_UNKNOWN, 0);
}

static void
test_unknown_counts_try_another_host(void **state)
{
	struct rmq_host hosts[2];
	struct peer p;

	(void)state;
	start(&p, 0);
	for (int i = 0; i < 3; i++)
		count_slowly(&p);
	peer_no_event(&p);
	hosts[0] = hosts[1] = p.host;
	p.uri.hosts = hosts;
	p.uri.nhosts = 2;
	count_slowly(&p);
	expect_lost(&p, "", " cannot count the queue");
	peer_close(&p);
}

/* A node that is cut off returns the messages for a classic queue on another node, and then confirms them. */
static void
test_returns_of_an_absent_queue_reconnect(void **state)
{
	const struct rmq_message message = {
		.exchange = rmq_bytes(""), .routing_key = rmq_bytes("q"), .body = rmq_bytes("x"), .mandatory = true };
	struct peer_content content = { 0 };
	struct rmq_error error;
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .confirm = true, .heartbeat = 3600000 });
	rmq_declare_queue(p.mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_FIND });
	accept_session(&p);
	report(&p, 0, 0, 0);
	peer_event(&p, RMQ_READY);
	assert_true(rmq_publish(p.mq, &message, &error));
	for (uint64_t tag = 1; tag <= 3; tag++) {
		peer_wait(&p, 600);
		peer_expect_publish(&p, &content);
		peer_content_free(&content);
		peer_return(&p, AMQP_NO_ROUTE, "", "q", rmq_bytes("x"));
		peer_ack(&p, tag, false);
		peer_event(&p, RMQ_NACKED);
		if (tag == 1) {
			p.channel = INSPECT_CHANNEL;
			peer_expect(&p, AMQP_CHANNEL_OPEN_METHOD);
			peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
			p.channel = 0;
		}
	}
	assert_int_equal(p.mq->nacks.reconnects, 1);
	accept_session(&p);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_counts_are_pipelined),
		cmocka_unit_test(test_only_zeros_are_verified),
		cmocka_unit_test(test_late_zero_takes_no_message),
		cmocka_unit_test(test_fetched_message_is_requeued),
		cmocka_unit_test(test_zero_beside_consumers),
		cmocka_unit_test(test_consumer_is_not_counted),
		cmocka_unit_test(test_channel_limit),
		cmocka_unit_test(test_idle_quorum_queue),
		cmocka_unit_test(test_slow_declaration_is_no_round_trip),
		cmocka_unit_test(test_reply_of_a_pooling_proxy_is_no_round_trip),
		cmocka_unit_test(test_idle_without_acks),
		cmocka_unit_test(test_idle_single_active_consumer),
		cmocka_unit_test(test_idle_stream),
		cmocka_unit_test(test_idle_listener),
		cmocka_unit_test(test_busy_consumer_is_not_checked),
		cmocka_unit_test(test_type_probe_is_accepted),
		cmocka_unit_test(test_unknown_counts_try_another_host),
		cmocka_unit_test(test_returns_of_an_absent_queue_reconnect),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
