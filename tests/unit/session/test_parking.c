/* SPDX-License-Identifier: MIT */
/* A browser that holds many deliveries goes on with a new channel, and settles each where it came. */
#include <rmq_tuning.h>

#include "peer.h"

#define QUORUM "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' of queue type rabbit_quorum_queue"

enum { HELD = 1000, NEXT_CHANNEL = 3 };

static void
pause_consumer(struct peer *p)
{
	rmq_stop_consuming(p->mq);
	peer_expect(p, AMQP_BASIC_CANCEL_METHOD);
	peer_ok(p, AMQP_BASIC_CANCEL_OK_METHOD);
	peer_event(p, RMQ_STOPPED);
}

/* Returns the last tag of the parked channel. */
static uint64_t
park(struct peer *p)
{
	uint64_t tag = 0;

	peer_listen(p, &(struct rmq_config){ 0 });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = HELD, .browse = true });
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
	peer_expect(p, AMQP_BASIC_QOS_METHOD);
	peer_expect(p, AMQP_BASIC_CONSUME_METHOD);
	peer_refuse_step(p, AMQP_PRECONDITION_FAILED, QUORUM, AMQP_BASIC_CONSUME_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
	peer_consumed(p, "c0.1");
	peer_event(p, RMQ_READY);
	for (uint64_t i = 1; i <= HELD; i++) {
		peer_deliver(p, i, "c0.1", rmq_bytes("x"), 10);
		tag = peer_event(p, RMQ_DELIVERED)->tag;
	}
	pause_consumer(p);
	rmq_reserve_channels(p->mq, 1);
	rmq_resume_consuming(p->mq);
	p->channel = NEXT_CHANNEL;
	peer_channel(p);
	p->channel = CHANNEL;
	peer_consumed(p, "c0.2");
	peer_event(p, RMQ_SUBSCRIBED);
	pause_consumer(p);
	rmq_resume_consuming(p->mq);
	p->channel = NEXT_CHANNEL;
	peer_consumed(p, "c0.3");
	peer_event(p, RMQ_SUBSCRIBED);
	return tag;
}

static void
requeues_follow_the_order_of_the_channels(void **state)
{
	struct peer p;
	uint64_t tag = park(&p);

	(void)state;
	peer_send(&p, AMQP_BASIC_DELIVER_METHOD,
	    &(amqp_basic_deliver_t){ .consumer_tag = peer_string("c0.3"), .delivery_tag = 1 });
	peer_frame(&p, FRAME_HEADER, NEXT_CHANNEL, "\0\x3c\0\0\0\0\0\0\0\0\0\0\0\0", 14);
	assert_int_equal(peer_event(&p, RMQ_DELIVERED)->tag, tag + 1);
	assert_int_equal(rmq_unacked_through(p.mq, SIZE_MAX), tag);
	assert_true(rmq_ack(p.mq, tag, false));
	assert_true(rmq_nack(p.mq, tag - 1, true, true) && rmq_nack(p.mq, tag + 1, true, true));
	p.channel = CHANNEL;
	assert_int_equal(((amqp_basic_ack_t *)peer_expect(&p, AMQP_BASIC_ACK_METHOD))->delivery_tag, HELD);
	rmq_close(p.mq);
	p.channel = NEXT_CHANNEL;
	peer_expect(&p, AMQP_BASIC_QOS_METHOD);
	peer_ok(&p, AMQP_BASIC_QOS_OK_METHOD);
	peer_expect_nothing(&p);
	peer_wait(&p, 2000);
	for (int i = 0; i < 2; i++) {
		p.channel = i == 0 ? CHANNEL : NEXT_CHANNEL;
		assert_true(((amqp_basic_nack_t *)peer_expect(&p, AMQP_BASIC_NACK_METHOD))->multiple);
		peer_expect(&p, AMQP_CHANNEL_CLOSE_METHOD);
		peer_expect_nothing(&p);
		peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	}
	p.channel = 0;
	peer_expect(&p, AMQP_CONNECTION_CLOSE_METHOD);
	peer_close(&p);
}

static void
a_timeout_on_a_parked_channel_drops_the_connection(void **state)
{
	const struct peer_event *lost;
	struct peer p;

	(void)state;
	park(&p);
	p.channel = CHANNEL;
	peer_refuse_step(&p, AMQP_PRECONDITION_FAILED, "delivery acknowledgement on channel 1 timed out", 0);
	lost = peer_event(&p, RMQ_LOST);
	assert_string_equal(lost->text, "the broker took back messages that were held too long");
	assert_int_equal(lost->refusal, RMQ_REFUSAL_ACK_TIMEOUT);
	assert_int_equal(rmq_window(p.mq, 0).owed, HELD);
	peer_close(&p);
}

static void
a_timeout_beside_a_parked_channel_is_reported_as_a_timeout(void **state)
{
	struct peer p;

	(void)state;
	park(&p);
	peer_refuse_step(&p, AMQP_PRECONDITION_FAILED, "PRECONDITION_FAILED - delivery acknowledgement timed out", 0);
	assert_int_equal(peer_event(&p, RMQ_LOST)->refusal, RMQ_REFUSAL_ACK_TIMEOUT);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(requeues_follow_the_order_of_the_channels),
		cmocka_unit_test(a_timeout_on_a_parked_channel_drops_the_connection),
		cmocka_unit_test(a_timeout_beside_a_parked_channel_is_reported_as_a_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
