/* SPDX-License-Identifier: MIT */
/* A cancel does not cross a delivery, which a quorum queue would requeue without showing it. */
#include "peer.h"

enum { IN_FLIGHT_MS = 1000, STALL_MS = 3000 };

static void
subscribe(struct peer *p, enum rmq_declare declare)
{
	peer_open(p, &(struct rmq_config){ 0 });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q", .declare = declare });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 2 });
	peer_handshake(p);
	peer_channel(p);
	if (declare != RMQ_ASSUME) {
		peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);
		peer_declared(p, "q");
	}
	peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

static uint64_t
deliver(struct peer *p, uint64_t tag)
{
	peer_deliver(p, tag, "c0", rmq_bytes("x"), 10);
	return peer_event(p, RMQ_DELIVERED)->tag;
}

/* Leaves one message unsettled, and a cancel waiting for the next. */
static uint64_t
stop_after_ack(struct peer *p, enum rmq_declare declare)
{
	uint64_t first, second;

	subscribe(p, declare);
	first = deliver(p, 1);
	second = deliver(p, 2);
	assert_true(rmq_ack(p->mq, first, false));
	rmq_stop_consuming(p->mq);
	peer_expect(p, AMQP_BASIC_ACK_METHOD);
	if (declare == RMQ_ASSUME)
		peer_expect(p, AMQP_BASIC_QOS_METHOD);
	return second;
}

static void
cancel_precedes_later_settlements(void **state)
{
	struct peer p;
	const amqp_basic_nack_t *nack;
	uint64_t tag = stop_after_ack(&p, RMQ_ASSUME);

	(void)state;
	assert_true(rmq_ack(p.mq, tag, false));
	peer_ok(&p, AMQP_BASIC_QOS_OK_METHOD);
	peer_expect_nothing(&p);
	assert_in_range(peer_sleep(&p), 0, IN_FLIGHT_MS);
	assert_true(rmq_nack(p.mq, deliver(&p, 3), false, true));
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	assert_int_equal(((amqp_basic_ack_t *)peer_expect(&p, AMQP_BASIC_ACK_METHOD))->delivery_tag, 2);
	nack = peer_expect(&p, AMQP_BASIC_NACK_METHOD);
	assert_true(nack->delivery_tag == 3 && nack->requeue && !nack->multiple);
	peer_send(&p, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){ peer_string("c0") });
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

static void
time_or_an_empty_queue_ends_the_wait(void **state)
{
	struct peer p;

	(void)state;
	stop_after_ack(&p, RMQ_ASSUME);
	peer_wait(&p, STALL_MS);
	peer_expect_nothing(&p);
	peer_ok(&p, AMQP_BASIC_QOS_OK_METHOD);
	peer_expect_nothing(&p);
	peer_wait(&p, STALL_MS);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
	stop_after_ack(&p, RMQ_FIND);
	assert_true(((amqp_queue_declare_t *)peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD))->passive);
	peer_expect_nothing(&p);
	peer_declared(&p, "q");
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

static void
a_count_proves_nothing_after_a_requeue(void **state)
{
	struct peer p;

	(void)state;
	subscribe(&p, RMQ_FIND);
	assert_true(rmq_reject(p.mq, deliver(&p, 1), true));
	rmq_stop_consuming(p.mq);
	peer_expect(&p, AMQP_BASIC_REJECT_METHOD);
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_wait(&p, IN_FLIGHT_MS);
	peer_declared(&p, "q");
	peer_expect_nothing(&p);
	peer_wait(&p, STALL_MS);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

/* The prefetch allows two more deliveries, and the count that has overtaken the ack shows one message. */
static void
stop_before_last_message(struct peer *p)
{
	subscribe(p, RMQ_FIND);
	assert_true(rmq_ack(p->mq, deliver(p, 1), false));
	rmq_stop_consuming(p->mq);
	peer_expect(p, AMQP_BASIC_ACK_METHOD);
	peer_counted(p, 1);
	peer_expect_nothing(p);
}

static void
a_second_count_follows_the_counted_messages(void **state)
{
	struct peer p;

	(void)state;
	stop_before_last_message(&p);
	deliver(&p, 2);
	peer_counted(&p, 0);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

/* Either they are in flight, or another consumer has them. */
static void
zero_proves_nothing_while_counted_messages_are_missing(void **state)
{
	struct peer p;

	(void)state;
	for (int arrives = 0; arrives <= 1; arrives++) {
		stop_before_last_message(&p);
		peer_wait(&p, 1);
		peer_counted(&p, 0);
		peer_expect_nothing(&p);
		if (arrives)
			deliver(&p, 2);
		else
			peer_wait(&p, IN_FLIGHT_MS / 4);
		peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
		peer_close(&p);
	}
}

static void
messages_that_never_come_do_not_prolong_the_wait(void **state)
{
	struct peer p;

	(void)state;
	stop_before_last_message(&p);
	for (int i = 0; i < 5; i++) {
		peer_wait(&p, 200);
		peer_counted(&p, 1);
	}
	peer_wait(&p, 200);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

static void
an_unanswered_ack_is_awaited_however_old(void **state)
{
	struct peer p;

	(void)state;
	subscribe(&p, RMQ_FIND);
	assert_true(rmq_ack(p.mq, deliver(&p, 1), false));
	peer_expect(&p, AMQP_BASIC_ACK_METHOD);
	peer_wait(&p, STALL_MS);
	rmq_stop_consuming(p.mq);
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_expect_nothing(&p);
	peer_declared(&p, "q");
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_close(&p);
}

static void
close_after_ack(struct peer *p, const char *refusal)
{
	subscribe(p, RMQ_ASSUME);
	assert_true(rmq_ack(p->mq, deliver(p, 1), false));
	rmq_close(p->mq);
	peer_expect(p, AMQP_BASIC_ACK_METHOD);
	assert_true(((amqp_queue_declare_t *)peer_expect(p, AMQP_QUEUE_DECLARE_METHOD))->passive);
	peer_expect(p, AMQP_CHANNEL_CLOSE_METHOD);
	peer_refuse_step(p, AMQP_NOT_FOUND, refusal, AMQP_QUEUE_DECLARE_METHOD);
}

static void
a_count_precedes_the_close(void **state)
{
	struct peer p;

	(void)state;
	close_after_ack(&p, "NOT_FOUND - no queue 'q' in vhost '/'");
	peer_expect(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_expect(&p, AMQP_CONNECTION_CLOSE_METHOD);
	peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_no_event(&p);
	assert_false(rmq_failed(p.mq));
	peer_close(&p);
	close_after_ack(&p, "NOT_FOUND - home node 'n' of durable queue 'q' in vhost '/' is down or inaccessible");
	peer_failed(&p, RMQ_UNCONFIRMED, "the broker closed the channel during shutdown");
	peer_close(&p);
}

static void
an_old_burst_delays_the_close(void **state)
{
	struct peer p;

	(void)state;
	subscribe(&p, RMQ_ASSUME);
	for (uint64_t tag = 1; tag <= 40; tag++) {
		assert_true(rmq_ack(p.mq, deliver(&p, tag), false));
		peer_expect(&p, AMQP_BASIC_ACK_METHOD);
		if (tag % 20 == 0)
			peer_wait(&p, STALL_MS);
	}
	rmq_close(p.mq);
	peer_expect(&p, AMQP_BASIC_QOS_METHOD);
	peer_ok(&p, AMQP_BASIC_QOS_OK_METHOD);
	peer_expect_nothing(&p);
	peer_wait(&p, IN_FLIGHT_MS);
	peer_expect_close(&p);
	peer_close(&p);
}

static void
close_sends_deferred_acks(void **state)
{
	struct peer p;
	uint64_t tag = stop_after_ack(&p, RMQ_ASSUME);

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
	stop_after_ack(&p, RMQ_ASSUME);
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
		cmocka_unit_test(time_or_an_empty_queue_ends_the_wait),
		cmocka_unit_test(a_count_proves_nothing_after_a_requeue),
		cmocka_unit_test(a_second_count_follows_the_counted_messages),
		cmocka_unit_test(zero_proves_nothing_while_counted_messages_are_missing),
		cmocka_unit_test(messages_that_never_come_do_not_prolong_the_wait),
		cmocka_unit_test(an_unanswered_ack_is_awaited_however_old),
		cmocka_unit_test(a_count_precedes_the_close),
		cmocka_unit_test(an_old_burst_delays_the_close),
		cmocka_unit_test(close_sends_deferred_acks),
		cmocka_unit_test(lost_channel_completes_the_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
