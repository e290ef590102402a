/* SPDX-License-Identifier: MIT */
/* RabbitMQ 3.9 accepts a stream offset for any queue, so a subscription must not serve to find out a type. */
#include <rmq_probe.h>

#include "peer.h"

#define DIFFERS(argument, current) \
	"PRECONDITION_FAILED - inequivalent arg '" argument "' for queue 'q' in vhost '/': received 'false' but " \
	"current is " current

static void
connect_to(struct peer *p, const char *version)
{
	p->version = version;
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
}

/* The subscription behind the refused declaration never takes effect. */
static void
browse(struct peer *p, const char *refusal)
{
	const amqp_queue_declare_t *declare;

	peer_listen(p, &(struct rmq_config){ 0 });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 2, .browse = true });
	connect_to(p, "3.9.13");
	declare = peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);
	assert_false(declare->passive);
	assert_int_equal(declare->arguments.entries[0].value.kind, AMQP_FIELD_KIND_BOOLEAN);
	peer_expect(p, AMQP_BASIC_QOS_METHOD);
	peer_expect(p, AMQP_BASIC_CONSUME_METHOD);
	peer_refuse_step(p, AMQP_PRECONDITION_FAILED, refusal, AMQP_QUEUE_DECLARE_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
}

static void
a_classic_queue_is_browsed_without_a_consumer(void **state)
{
	static const char *const refusals[] = { DIFFERS("auto_delete", "'true'"), DIFFERS("durable", "'false'"),
	    DIFFERS("x-queue-type", "none"), DIFFERS("x-queue-type", "'classic'") };
	struct peer p;

	(void)state;
	for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
		browse(&p, refusals[i]);
		peer_expect(&p, AMQP_BASIC_GET_METHOD);
		assert_int_equal(rmq_queue_type(p.mq, 0), RMQ_QUEUE_CLASSIC);
		peer_close(&p);
	}
}

static void
a_quorum_queue_is_not_taken_for_a_stream(void **state)
{
	struct peer p;

	(void)state;
	browse(&p, DIFFERS("x-queue-type", "'quorum'"));
	peer_consumed(&p, "c0.1");
	peer_event(&p, RMQ_READY);
	assert_int_equal(rmq_queue_type(p.mq, 0), RMQ_QUEUE_QUORUM);
	peer_close(&p);
}

static void
a_delivery_without_an_offset_disproves_a_stream_for_good(void **state)
{
	struct peer p;

	(void)state;
	browse(&p, DIFFERS("x-max-length", "'5'"));
	peer_consumed(&p, "c0.1");
	peer_event(&p, RMQ_READY);
	assert_int_equal(rmq_queue_type(p.mq, 0), RMQ_QUEUE_STREAM);
	peer_deliver(&p, 1, "c0.1", rmq_bytes("x"), 10);
	peer_event(&p, RMQ_DELIVERED);
	assert_int_equal(rmq_queue_type(p.mq, 0), RMQ_QUEUE_NOT_STREAM);
	rmq_stop_consuming(p.mq);
	peer_expect(&p, AMQP_BASIC_CANCEL_METHOD);
	peer_ok(&p, AMQP_BASIC_CANCEL_OK_METHOD);
	peer_event(&p, RMQ_STOPPED);
	rmq_resume_consuming(p.mq);
	peer_consumed(&p, "c0.2");
	peer_event(&p, RMQ_SUBSCRIBED);
	assert_int_equal(rmq_queue_type(p.mq, 0), RMQ_QUEUE_NOT_STREAM);
	peer_close(&p);
}

/* A subscription would delete an auto-delete queue.  A broker that may create the queue is only asked for it. */
static void
a_count_of_consumers_does_not_subscribe(void **state)
{
	amqp_queue_declare_ok_t ok = { peer_string("q"), 3, 0 };
	const amqp_queue_declare_t *declare;
	struct peer p;

	(void)state;
	for (int passive = 0; passive < 2; passive++) {
		peer_listen(&p, &(struct rmq_config){ 0 });
		connect_to(&p, passive ? "3.7.28" : "3.9.13");
		peer_event(&p, RMQ_READY);
		rmq_count_consumers(p.mq, "q");
		peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
		peer_send(&p, AMQP_QUEUE_DECLARE_OK_METHOD, &ok);
		p.channel = INSPECT_CHANNEL;
		peer_expect(&p, AMQP_CHANNEL_OPEN_METHOD);
		peer_ok(&p, AMQP_CHANNEL_OPEN_OK_METHOD);
		declare = peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
		assert_int_equal(declare->passive, passive);
		if (passive)
			peer_send(&p, AMQP_QUEUE_DECLARE_OK_METHOD, &ok);
		else
			peer_refuse_step(&p, AMQP_PRECONDITION_FAILED, DIFFERS("auto_delete", "'true'"),
			    AMQP_QUEUE_DECLARE_METHOD);
		assert_int_equal(peer_event(&p, RMQ_ANSWERED)->count, RMQ_COUNT_EXACT);
		peer_close(&p);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_classic_queue_is_browsed_without_a_consumer),
		cmocka_unit_test(a_quorum_queue_is_not_taken_for_a_stream),
		cmocka_unit_test(a_delivery_without_an_offset_disproves_a_stream_for_good),
		cmocka_unit_test(a_count_of_consumers_does_not_subscribe),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
