/* SPDX-License-Identifier: MIT */
/* What a scan of a quorum queue concludes from a consumer timeout. */
#include "peer.h"
#include "scan/browse.h"

static const char *const queue = "q";
static struct peer source;
static struct browse *browse;
static bool stopping;

static void
pass_event(enum rmq_event_type type)
{
	const struct peer_event *e = peer_event(&source, type);

	browse_event(browse, &(struct rmq_event){ .type = type, .taken_back = e->taken_back,
	    .refusal = &(struct rmq_refusal){ .kind = e->refusal } }, stopping);
}

static int
time_out_scan(void **state)
{
	(void)state;
	peer_open(&source, &(struct rmq_config){ 0 });
	stopping = false;
	browse = browse_new(&(struct scan_config){ .queues = &queue, .nqueues = 1, .limit = 10, .prefetch = 10 },
	    source.mq, &source.config);
	rmq_consume(source.mq, &(struct rmq_consumer){ .queue = queue, .prefetch = 1, .browse = true });
	peer_handshake(&source);
	peer_channel(&source);
	peer_expect(&source, AMQP_BASIC_QOS_METHOD);
	peer_expect(&source, AMQP_BASIC_CONSUME_METHOD);
	peer_refuse_step(&source, 406, "PRECONDITION_FAILED - invalid arg 'x-stream-offset' for queue 'q' in vhost '/' "
	    "of queue type rabbit_quorum_queue", AMQP_BASIC_CONSUME_METHOD);
	peer_expect(&source, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(&source);
	peer_consumed(&source, "c0.1");
	pass_event(RMQ_READY);
	peer_deliver(&source, 1, "c0.1", rmq_bytes("held"), 10);
	peer_event(&source, RMQ_DELIVERED);
	peer_refuse_step(&source, 406, "PRECONDITION_FAILED - delivery acknowledgement on channel 1 timed out", 0);
	pass_event(RMQ_LOST);
	return 0;
}

static int
finish(void **state)
{
	(void)state;
	browse_free(browse);
	peer_close(&source);
	return 0;
}

/* The caller learns of the new channel only after its consumer has been cancelled. */
static void
a_channel_that_is_ready_after_the_stop_abandons_nothing(void **state)
{
	(void)state;
	peer_expect(&source, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(&source);
	stopping = true;
	rmq_stop_consuming(source.mq);
	peer_consumed(&source, "c0.2");
	peer_expect(&source, AMQP_BASIC_CANCEL_METHOD);
	peer_send(&source, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){ peer_string("c0.2") });
	pass_event(RMQ_STOPPED);
	pass_event(RMQ_READY);
	assert_false(browse_abandoned(browse));
}

static void
a_scan_that_subscribes_again_can_abandon_deliveries(void **state)
{
	(void)state;
	assert_false(browse_abandoned(browse));
	peer_expect(&source, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(&source);
	peer_consumed(&source, "c0.2");
	pass_event(RMQ_READY);
	assert_true(browse_abandoned(browse));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_channel_that_is_ready_after_the_stop_abandons_nothing, time_out_scan,
		    finish),
		cmocka_unit_test_setup_teardown(a_scan_that_subscribes_again_can_abandon_deliveries, time_out_scan,
		    finish),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
