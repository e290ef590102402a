/* SPDX-License-Identifier: MIT */
/* A cancel does not cross a redelivery, which a quorum queue before 4.3 would count without showing it. */
#include "peer.h"

enum { IN_FLIGHT_MS = 1000 };

static void
subscribe(struct peer *p, const char *version)
{
	peer_open(p, &(struct rmq_config){ 0 });
	p->version = version;
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 2 });
	peer_handshake(p);
	peer_channel(p);
	peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

/* Like a quorum queue, it adds the delivery count to a redelivery. */
static uint64_t
deliver(struct peer *p, uint64_t tag, bool redelivered)
{
	static const char header[] = "\0\x3c" "\0\0" "\0\0\0\0\0\0\0\0" "\x20\0" "\0\0\0\x13" "\x10x-delivery-count" "b\1";

	peer_send(p, AMQP_BASIC_DELIVER_METHOD, &(amqp_basic_deliver_t){
	    .consumer_tag = peer_string("c0"), .delivery_tag = tag, .redelivered = redelivered });
	if (redelivered)
		peer_frame(p, FRAME_HEADER, CHANNEL, header, sizeof header - 1);
	else
		peer_header(p, AMQP_BASIC_CLASS, 0);
	return peer_event(p, RMQ_DELIVERED)->tag;
}

/* Leaves one message unsettled, and a cancel waiting for the next. */
static uint64_t
stop_after_ack(struct peer *p, const char *version, bool redelivered)
{
	uint64_t first, second;

	subscribe(p, version);
	first = deliver(p, 1, redelivered);
	second = deliver(p, 2, redelivered);
	assert_true(rmq_ack(p->mq, first, false));
	rmq_stop_consuming(p->mq);
	peer_expect(p, AMQP_BASIC_ACK_METHOD);
	return second;
}

static void
cancel_precedes_later_settlements(void **state)
{
	struct peer p;
	const amqp_basic_nack_t *nack;
	uint64_t tag = stop_after_ack(&p, "4.0.5", true);

	(void)state;
	assert_true(rmq_ack(p.mq, tag, false));
	peer_expect_nothing(&p);
	assert_in_range(peer_sleep(&p), 0, IN_FLIGHT_MS);
	assert_true(rmq_nack(p.mq, deliver(&p, 3, true), false, true));
	peer_wait(&p, IN_FLIGHT_MS);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	assert_int_equal(((amqp_basic_ack_t *)peer_expect(&p, AMQP_BASIC_ACK_METHOD))->delivery_tag, 2);
	nack = peer_expect(&p, AMQP_BASIC_NACK_METHOD);
	assert_true(nack->delivery_tag == 3 && nack->requeue && !nack->multiple);
	peer_send(&p, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){ peer_string("c0") });
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

static void
no_delay_without_risk(void **state)
{
	struct peer p;

	(void)state;
	stop_after_ack(&p, "4.0.5", false);
	assert_int_equal(p.mq->quiesce.until, 0);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
	stop_after_ack(&p, "4.3.0", true);
	assert_int_equal(p.mq->quiesce.until, 0);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

static void
own_requeue_delays_a_smaller_prefetch(void **state)
{
	struct peer p;

	(void)state;
	subscribe(&p, "3.10.8");
	rmq_prefetch(p.mq, 0, 10);
	peer_consumed(&p, "c0-1");
	assert_true(rmq_reject(p.mq, deliver(&p, 1, false), true));
	rmq_prefetch(p.mq, 0, 2);
	peer_expect(&p, AMQP_BASIC_REJECT_METHOD);
	peer_expect_nothing(&p);
	peer_wait(&p, IN_FLIGHT_MS);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
close_sends_deferred_acks(void **state)
{
	struct peer p;
	uint64_t tag = stop_after_ack(&p, "4.0.5", true);

	(void)state;
	assert_true(rmq_ack(p.mq, tag, false));
	rmq_close(p.mq);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_expect(&p, AMQP_BASIC_ACK_METHOD);
	peer_close(&p);
}

static void
lost_channel_completes_the_stop(void **state)
{
	struct peer p;

	(void)state;
	stop_after_ack(&p, "4.0.5", true);
	peer_refuse_step(&p, AMQP_PRECONDITION_FAILED, "delivery acknowledgement on channel 1 timed out", 0);
	peer_event(&p, RMQ_LOST);
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(cancel_precedes_later_settlements),
		cmocka_unit_test(no_delay_without_risk),
		cmocka_unit_test(own_requeue_delays_a_smaller_prefetch),
		cmocka_unit_test(close_sends_deferred_acks),
		cmocka_unit_test(lost_channel_completes_the_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
