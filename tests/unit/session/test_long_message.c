/* SPDX-License-Identifier: MIT */
/* What a consumer sends during a long delivery, and how it connects after losing one. */
#include <string.h>

#include <rmq_probe.h>

#include "peer.h"

enum { FRAME = 100000, SIZE = 3 * FRAME };

static char body[SIZE];

static void
connect_with(struct peer *p, uint16_t heartbeat, uint16_t prefetch)
{
	peer_accept(p);
	peer_expect_header(p);
	peer_start(p, "PLAIN");
	peer_expect(p, AMQP_CONNECTION_START_OK_METHOD);
	peer_tune(p, 2047, 131072, 60);
	assert_int_equal(((amqp_connection_tune_ok_t *)peer_expect(p, AMQP_CONNECTION_TUNE_OK_METHOD))->heartbeat,
	    heartbeat);
	peer_expect(p, AMQP_CONNECTION_OPEN_METHOD);
	peer_ok(p, AMQP_CONNECTION_OPEN_OK_METHOD);
	peer_channel(p);
	assert_int_equal(((amqp_basic_qos_t *)peer_expect(p, AMQP_BASIC_QOS_METHOD))->prefetch_count, prefetch);
	peer_expect(p, AMQP_BASIC_CONSUME_METHOD);
	peer_ok(p, AMQP_BASIC_QOS_OK_METHOD);
	peer_send(p, AMQP_BASIC_CONSUME_OK_METHOD, &(amqp_basic_consume_ok_t){ peer_string("c0") });
	peer_event(p, RMQ_READY);
}

static void
start(struct peer *p, int64_t heartbeat_ms)
{
	peer_listen(p, &(struct rmq_config){ .retry_limit = -1, .heartbeat = heartbeat_ms });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	connect_with(p, 30, 10);
}

static void
begin_message(struct peer *p, uint64_t size)
{
	peer_send(p, AMQP_BASIC_DELIVER_METHOD, &(amqp_basic_deliver_t){
	    .consumer_tag = peer_string("c0"), .delivery_tag = 1, .redelivered = true });
	peer_header(p, AMQP_BASIC_CLASS, size);
	peer_turns(p);
}

/* The session sleeps for 4 s before a frame of the body comes. */
static void
send_slowly(struct peer *p)
{
	peer_sleep(p);
	peer_wait(p, 4000);
	rmq_io(p->mq, 0);
	peer_frame(p, FRAME_BODY, CHANNEL, body, FRAME);
	peer_turns(p);
}

static void
lose_within(struct peer *p, uint64_t size)
{
	begin_message(p, size);
	send_slowly(p);
	peer_hang_up(p);
	assert_non_null(strstr(peer_event(p, RMQ_LOST)->text, "bytes did not arrive completely"));
	peer_wait(p, 5000);
}

static void
count_waits_for_the_end_of_the_body(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	begin_message(&p, SIZE);
	rmq_count_queue(p.mq, "q");
	for (int i = 0; i < SIZE / FRAME; i++) {
		peer_expect_nothing(&p);
		send_slowly(&p);
	}
	peer_event(&p, RMQ_DELIVERED);
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_close(&p);
}

static void
cancel_does_not_wait(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	begin_message(&p, SIZE);
	rmq_stop_consuming(p.mq);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

static void
heartbeat_outlasts_the_message_and_then_returns(void **state)
{
	struct peer p;
	uint64_t tag;

	(void)state;
	start(&p, 0);
	lose_within(&p, SIZE);
	connect_with(&p, 47, 1);
	begin_message(&p, SIZE);
	for (int i = 0; i < SIZE / FRAME; i++)
		send_slowly(&p);
	tag = peer_event(&p, RMQ_DELIVERED)->tag;
	peer_expect_nothing(&p);
	rmq_ack(p.mq, tag, false);
	peer_expect(&p, AMQP_BASIC_ACK_METHOD);
	peer_wait(&p, 4999);
	peer_no_event(&p);
	peer_wait(&p, 1);
	peer_event(&p, RMQ_LOST);
	assert_false(rmq_window(p.mq, 0).may_owe);
	peer_hang_up(&p);
	peer_wait(&p, 5000);
	connect_with(&p, 30, 10);
	peer_close(&p);
}

static void
heartbeat_is_capped(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	lose_within(&p, 100 << 20);
	connect_with(&p, 3600, 1);
	assert_true(rmq_window(p.mq, 0).owes_long);
	peer_close(&p);
}

static void
configured_heartbeat_stays(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 30000);
	lose_within(&p, 100 << 20);
	connect_with(&p, 30, 1);
	peer_close(&p);
}

/* The whole message would take 8 s. */
static void
lose_within_short_message(struct peer *p)
{
	begin_message(p, SIZE - FRAME);
	send_slowly(p);
	peer_hang_up(p);
	peer_event(p, RMQ_LOST);
	peer_wait(p, 5000);
}

static void
only_the_second_loss_in_a_row_makes_a_short_message_long(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	lose_within_short_message(&p);
	connect_with(&p, 30, 10);
	lose_within_short_message(&p);
	connect_with(&p, 31, 1);
	peer_close(&p);
}

static void
faster_link_restores_the_prefetch_and_the_next_heartbeat(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	lose_within(&p, SIZE);
	connect_with(&p, 47, 1);
	begin_message(&p, SIZE);
	peer_frame(&p, FRAME_BODY, CHANNEL, body, FRAME);
	peer_frame(&p, FRAME_BODY, CHANNEL, body, FRAME);
	peer_turns(&p);
	send_slowly(&p);
	peer_event(&p, RMQ_DELIVERED);
	assert_int_equal(((amqp_basic_qos_t *)peer_expect(&p, AMQP_BASIC_QOS_METHOD))->prefetch_count, 10);
	peer_hang_up(&p);
	peer_event(&p, RMQ_LOST);
	peer_wait(&p, 5000);
	connect_with(&p, 30, 10);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(count_waits_for_the_end_of_the_body),
		cmocka_unit_test(cancel_does_not_wait),
		cmocka_unit_test(heartbeat_outlasts_the_message_and_then_returns),
		cmocka_unit_test(heartbeat_is_capped),
		cmocka_unit_test(configured_heartbeat_stays),
		cmocka_unit_test(only_the_second_loss_in_a_row_makes_a_short_message_long),
		cmocka_unit_test(faster_link_restores_the_prefetch_and_the_next_heartbeat),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
