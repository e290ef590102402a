/* SPDX-License-Identifier: MIT */
/* A consumer whose connections keep crashing takes one message at a time, until it is past the requeued ones. */
#include <string.h>

#include <rmq_tuning.h>

#include "peer.h"

static void
expect_consumer(struct peer *p, uint16_t prefetch)
{
	const amqp_basic_qos_t *qos = peer_expect(p, AMQP_BASIC_QOS_METHOD);
	amqp_basic_consume_ok_t ok;
	char tag[24] = "";
	amqp_bytes_t asked;

	assert_int_equal(qos->prefetch_count, prefetch);
	asked = ((amqp_basic_consume_t *)peer_expect(p, AMQP_BASIC_CONSUME_METHOD))->consumer_tag;
	memcpy(tag, asked.bytes, asked.len);
	ok.consumer_tag = peer_string(tag);
	peer_ok(p, AMQP_BASIC_QOS_OK_METHOD);
	peer_send(p, AMQP_BASIC_CONSUME_OK_METHOD, &ok);
}

static void
connect_with(struct peer *p, uint16_t prefetch)
{
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
	expect_consumer(p, prefetch);
	peer_event(p, RMQ_READY);
}

static void
deliver(struct peer *p, uint64_t tag, bool redelivered)
{
	peer_send(p, AMQP_BASIC_DELIVER_METHOD, &(amqp_basic_deliver_t){
	    .consumer_tag = peer_string("c0"), .delivery_tag = tag, .redelivered = redelivered });
	peer_header(p, AMQP_BASIC_CLASS, 0);
	peer_event(p, RMQ_DELIVERED);
}

static bool
crash_isolates(struct peer *p)
{
	peer_close_connection(p, AMQP_INTERNAL_ERROR, "INTERNAL_ERROR");
	return strstr(peer_event(p, RMQ_LOST)->text, "one message at a time") != NULL;
}

static void
shrinks_and_recovers(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .retry_limit = -1 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	for (int i = 1; i <= 3; i++) {
		connect_with(&p, 10);
		deliver(&p, 1, i > 1);
		assert_int_equal(crash_isolates(&p), i == 3);
		peer_wait(&p, 5000);
	}
	connect_with(&p, 1);
	deliver(&p, 1, true);
	rmq_prefetch(p.mq, 0, 10, 0);
	peer_expect_nothing(&p);
	deliver(&p, 2, false);
	expect_consumer(&p, 10);
	assert_false(crash_isolates(&p));
	connect_with(&p, 10);
	peer_close(&p);
}

static void
new_messages_are_progress(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .retry_limit = -1 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	for (int i = 1; i <= 4; i++) {
		connect_with(&p, 10);
		deliver(&p, 1, false);
		assert_false(crash_isolates(&p));
		peer_wait(&p, 5000);
	}
	peer_close(&p);
}

/* Each of three connections lasts this long, and acknowledges another redelivered message. */
static bool
cuts_isolate(int64_t lasts_ms)
{
	struct peer p;
	bool isolates = false;

	peer_listen(&p, &(struct rmq_config){ .retry_limit = -1 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	for (const char *key = "abc"; *key != '\0'; key++) {
		connect_with(&p, 10);
		peer_send(&p, AMQP_BASIC_DELIVER_METHOD, &(amqp_basic_deliver_t){ .consumer_tag = peer_string("c0"),
		    .delivery_tag = 1, .redelivered = true, .routing_key = peer_string(key) });
		peer_header(&p, AMQP_BASIC_CLASS, 0);
		rmq_ack(p.mq, peer_event(&p, RMQ_DELIVERED)->tag, false);
		peer_expect(&p, AMQP_BASIC_ACK_METHOD);
		peer_wait(&p, lasts_ms);
		peer_hang_up(&p);
		isolates = strstr(peer_event(&p, RMQ_LOST)->text, "one message at a time") != NULL;
		peer_wait(&p, 5000);
	}
	peer_close(&p);
	return isolates;
}

static void
first_acks_are_progress_unless_the_connection_ends_at_once(void **state)
{
	(void)state;
	assert_false(cuts_isolate(1000));
	assert_true(cuts_isolate(999));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(shrinks_and_recovers),
		cmocka_unit_test(new_messages_are_progress),
		cmocka_unit_test(first_acks_are_progress_unless_the_connection_ends_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
