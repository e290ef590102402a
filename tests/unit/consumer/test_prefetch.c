/* SPDX-License-Identifier: MIT */
/* Another prefetch replaces the subscription, unless that would give up a single active consumer's place. */
#include <string.h>

#include <rmq_tuning.h>

#include "peer.h"

static uint64_t
deliver(struct peer *p, uint64_t tag, const char *consumer)
{
	peer_deliver(p, tag, consumer, rmq_bytes("x"), 10);
	return peer_event(p, RMQ_DELIVERED)->tag;
}

static void
set_up(struct peer *p)
{
	peer_handshake(p);
	peer_channel(p);
	peer_counted(p, 0);
	peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

static void
subscribe(struct peer *p)
{
	peer_open(p, &(struct rmq_config){ .heartbeat = 3600000 });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_FIND });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 1 });
	set_up(p);
}

/* Its prefetch of 1 is used up. */
static uint64_t
saturate(struct peer *p)
{
	subscribe(p);
	return deliver(p, 1, "c0");
}

static void
cancelled(struct peer *p, const char *tag)
{
	const amqp_basic_cancel_t *cancel = peer_expect(p, AMQP_BASIC_CANCEL_METHOD);

	assert_int_equal(cancel->consumer_tag.len, strlen(tag));
	assert_memory_equal(cancel->consumer_tag.bytes, tag, strlen(tag));
	peer_send(p, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){ peer_string(tag) });
	peer_turns(p);
}

static void
trial(struct peer *p, const char *tag, uint32_t messages)
{
	peer_consumed(p, tag);
	peer_counted(p, messages);
	if (messages > 0)
		peer_counted(p, messages);
	peer_expect_nothing(p);
}

/* A trial that only a message can end begins after a count. */
static void
counted_trial(struct peer *p, const char *tag, uint32_t messages)
{
	peer_counted(p, 5);
	trial(p, tag, messages);
}

static void
a_delivery_ends_the_trial(void **state)
{
	struct peer p;
	uint64_t tag = saturate(&p);

	(void)state;
	rmq_prefetch(p.mq, 0, 2, 0);
	assert_true(rmq_ack(p.mq, tag, false));
	counted_trial(&p, "c0.1", 5);
	deliver(&p, 2, "c0.1");
	cancelled(&p, "c0");
	peer_expect(&p, AMQP_BASIC_ACK_METHOD);
	assert_int_equal(rmq_window(p.mq, 0).prefetch, 2);
	deliver(&p, 3, "c0.1");
	rmq_prefetch(p.mq, 0, 1, 0);
	peer_consumed(&p, "c0.2");
	cancelled(&p, "c0.1");
	deliver(&p, 4, "c0.1");
	assert_false(rmq_window(p.mq, 0).saturated);
	peer_no_event(&p);
	peer_goodbye(&p);
	peer_close(&p);
}

static void
a_single_active_consumer_keeps_its_subscription(void **state)
{
	struct peer p;

	(void)state;
	saturate(&p);
	rmq_prefetch(p.mq, 0, 20, 0);
	counted_trial(&p, "c0.1", 5);
	peer_wait(&p, 2000);
	cancelled(&p, "c0.1");
	rmq_prefetch(p.mq, 0, 30, 0);
	peer_wait(&p, 20000);
	peer_expect_nothing(&p);
	assert_int_equal(rmq_window(p.mq, 0).prefetch, 1);
	rmq_stop_consuming(p.mq);
	cancelled(&p, "c0");
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

static void
an_empty_queue_postpones_the_trial(void **state)
{
	struct peer p;

	(void)state;
	saturate(&p);
	rmq_prefetch(p.mq, 0, 1, 1);
	peer_counted(&p, 0);
	assert_false(rmq_window(p.mq, 0).pending);
	for (uint32_t messages = 0; messages <= 1; messages++) {
		peer_expect_nothing(&p);
		peer_wait(&p, 2000);
		peer_counted(&p, messages);
	}
	counted_trial(&p, "c0.1", 0);
	deliver(&p, 2, "c0.1");
	cancelled(&p, "c0");
	peer_wait(&p, 2000);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
a_trial_is_repeated_if_others_have_emptied_the_queue(void **state)
{
	struct peer p;

	(void)state;
	saturate(&p);
	rmq_prefetch(p.mq, 0, 2, 0);
	counted_trial(&p, "c0.1", 0);
	peer_wait(&p, 2000);
	cancelled(&p, "c0.1");
	peer_wait(&p, 2000);
	peer_counted(&p, 1);
	counted_trial(&p, "c0.2", 0);
	peer_close(&p);
}

/*
 * A reader keeps up with the first 64 messages of a burst, and asks for a larger prefetch.  The count overtakes its
 * ack.  It then takes and acknowledges the rest, or as many as the prefetch allows.  The clock stands still.
 */
static void
take_burst(struct peer *p, uint32_t burst)
{
	enum { PREFETCH = 64 };
	uint64_t tag = 0;

	peer_open(p, &(struct rmq_config){ .heartbeat = 3600000 });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_FIND });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = PREFETCH });
	set_up(p);
	while (tag < PREFETCH)
		deliver(p, ++tag, "c0");
	assert_true(rmq_ack(p->mq, tag, true));
	peer_expect(p, AMQP_BASIC_ACK_METHOD);
	rmq_prefetch(p->mq, 0, 512, 0);
	peer_counted(p, burst - PREFETCH);
	while (tag < burst && tag < 2 * (uint64_t)PREFETCH)
		deliver(p, ++tag, "c0");
	assert_true(rmq_ack(p->mq, tag, true));
}

static void
a_burst_is_acknowledged_before_any_timer_is_due(void **state)
{
	static const uint32_t bursts[] = { 65, 100, 127, 128 };
	struct peer p;

	(void)state;
	for (size_t i = 0; i < sizeof bursts / sizeof *bursts; i++) {
		take_burst(&p, bursts[i]);
		peer_counted(&p, 0);
		assert_int_equal(((amqp_basic_ack_t *)peer_expect(&p, AMQP_BASIC_ACK_METHOD))->delivery_tag, bursts[i]);
		peer_expect_nothing(&p);
		peer_close(&p);
	}
}

static void
a_longer_burst_raises_the_prefetch_without_another_count(void **state)
{
	struct peer p;

	(void)state;
	take_burst(&p, 129);
	trial(&p, "c0.1", 0);
	deliver(&p, 129, "c0.1");
	cancelled(&p, "c0");
	assert_int_equal(((amqp_basic_ack_t *)peer_expect(&p, AMQP_BASIC_ACK_METHOD))->delivery_tag, 128);
	assert_int_equal(rmq_window(p.mq, 0).prefetch, 512);
	peer_close(&p);
}

/* The initial prefetch is 10.  After a loss it is 1, and used up. */
static uint64_t
saturate_after_loss(struct peer *p)
{
	peer_listen(p, &(struct rmq_config){ .heartbeat = 3600000, .retry_limit = -1 });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q", .declare = RMQ_FIND });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 10 });
	peer_accept(p);
	set_up(p);
	peer_hang_up(p);
	peer_event(p, RMQ_LOST);
	rmq_prefetch(p->mq, 0, 1, 0);
	peer_wait(p, 5000);
	peer_accept(p);
	set_up(p);
	return deliver(p, 1, "c0");
}

static void
a_single_active_consumer_recovers_once_nothing_is_unsettled(void **state)
{
	struct peer p;
	uint64_t tag = saturate_after_loss(&p);

	(void)state;
	rmq_prefetch(p.mq, 0, 20, 0);
	trial(&p, "c0.1", 5);
	peer_wait(&p, 2000);
	cancelled(&p, "c0.1");
	assert_false(rmq_window(p.mq, 0).pending);
	assert_true(rmq_ack(p.mq, tag, false));
	trial(&p, "c0.2", 5);
	peer_wait(&p, 2000);
	cancelled(&p, "c0");
	trial(&p, "c0.3", 5);
	peer_wait(&p, 2000);
	cancelled(&p, "c0.3");
	peer_expect(&p, AMQP_BASIC_ACK_METHOD);
	assert_int_equal(rmq_window(p.mq, 0).prefetch, 10);
	assert_false(rmq_window(p.mq, 0).replaceable);
	peer_close(&p);
}

/* Content headers without a body, and with one string header. */
static void
only_an_offset_header_fixes_the_prefetch(void **state)
{
	static const char frames[][41] = {
		"\0\x3c\0\0\0\0\0\0\0\0\0\0\x20\0\0\0\0\26\1kS\0\0\0\17x-stream-offset",
		"\0\x3c\0\0\0\0\0\0\0\0\0\0\x20\0\0\0\0\26\17x-stream-offsetS\0\0\0\1k",
	};
	struct peer p;

	(void)state;
	for (int is_name = 0; is_name <= 1; is_name++) {
		subscribe(&p);
		peer_send(&p, AMQP_BASIC_DELIVER_METHOD,
		    &(amqp_basic_deliver_t){ .consumer_tag = peer_string("c0"), .delivery_tag = 1 });
		peer_frame(&p, FRAME_HEADER, CHANNEL, frames[is_name], sizeof *frames - 1);
		peer_event(&p, RMQ_DELIVERED);
		rmq_prefetch(p.mq, 0, 2, 0);
		if (is_name)
			peer_expect_nothing(&p);
		else
			counted_trial(&p, "c0.1", 5);
		peer_close(&p);
	}
}

static const char *
failure_after_consume_ok(struct peer *p, const char *tag)
{
	saturate(p);
	peer_send(p, AMQP_BASIC_CONSUME_OK_METHOD, &(amqp_basic_consume_ok_t){ peer_string(tag) });
	peer_turns(p);
	return rmq_error(p->mq)->text;
}

static void
consume_ok_may_be_repeated(void **state)
{
	struct peer p;

	(void)state;
	assert_string_equal(failure_after_consume_ok(&p, "c0"), "");
	peer_goodbye(&p);
	peer_close(&p);
	assert_string_equal(failure_after_consume_ok(&p, "c7"), "protocol error: unexpected method 60.21");
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_delivery_ends_the_trial),
		cmocka_unit_test(a_single_active_consumer_keeps_its_subscription),
		cmocka_unit_test(an_empty_queue_postpones_the_trial),
		cmocka_unit_test(a_trial_is_repeated_if_others_have_emptied_the_queue),
		cmocka_unit_test(a_burst_is_acknowledged_before_any_timer_is_due),
		cmocka_unit_test(a_longer_burst_raises_the_prefetch_without_another_count),
		cmocka_unit_test(a_single_active_consumer_recovers_once_nothing_is_unsettled),
		cmocka_unit_test(only_an_offset_header_fixes_the_prefetch),
		cmocka_unit_test(consume_ok_may_be_repeated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
