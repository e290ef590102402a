/* SPDX-License-Identifier: MIT */
/* What a session sends around a close so that no other client suffers, for each version of the broker. */
#include <string.h>

#include "peer.h"

static const struct rmq_config config = { .retry_limit = -1 };

/* Makes the session ready with an exclusive queue, which is server-named if `name' is NULL. */
static void
listen_on(struct peer *p, const char *version, const char *name, bool consumes)
{
	peer_open(p, &config);
	p->version = version;
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = name, .exclusive = true });
	if (consumes)
		rmq_consume(p->mq, &(struct rmq_consumer){ .queue = name });
	peer_handshake(p);
	peer_channel(p);
	peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);
	peer_declared(p, name != NULL ? name : "amq.gen-1");
	if (consumes)
		peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

static void
expect_deletion(struct peer *p)
{
	const amqp_queue_delete_t *d;

	peer_expect(p, AMQP_CHANNEL_OPEN_METHOD);
	d = peer_expect(p, AMQP_QUEUE_DELETE_METHOD);
	assert_int_equal(d->queue.len, strlen("amq.gen-1"));
	assert_memory_equal(d->queue.bytes, "amq.gen-1", d->queue.len);
}

static void
test_only_a_server_named_queue_is_deleted_and_only_since_4_2(void **state)
{
	static const struct row {
		const char	*version, *name;
		bool		 consumes, deleted;
	} rows[] = {
		{ "4.1.8", NULL, true, false }, { "4.2.0", NULL, true, true }, { "4.3.0", NULL, false, true },
		{ "4.3.0", "q", true, false },
	};
	struct peer p;

	(void)state;
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
		listen_on(&p, row->version, row->name, row->consumes);
		rmq_close(p.mq);
		peer_expect(&p, AMQP_CHANNEL_CLOSE_METHOD);
		peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
		if (row->deleted)
			expect_deletion(&p);
		peer_expect(&p, AMQP_CONNECTION_CLOSE_METHOD);
		if (row->deleted) {
			peer_ok(&p, AMQP_CHANNEL_OPEN_OK_METHOD);
			peer_refuse_step(&p, 403, "ACCESS_REFUSED", AMQP_QUEUE_DELETE_METHOD);
		}
		peer_ok(&p, AMQP_CONNECTION_CLOSE_OK_METHOD);
		peer_event(&p, RMQ_CLOSED);
		assert_false(rmq_close_timed_out(p.mq));
		peer_close(&p);
	}
}

static void
expect_requeue_of_all(struct peer *p)
{
	const amqp_basic_nack_t *nack;

	peer_expect(p, AMQP_BASIC_CANCEL_METHOD);
	nack = peer_expect(p, AMQP_BASIC_NACK_METHOD);
	assert_int_equal(nack->delivery_tag, 0);
	assert_true(nack->multiple);
	assert_true(nack->requeue);
}

static void
test_a_cancel_is_answered_by_a_nack_only_for_one_queue_and_since_4_3(void **state)
{
	static const struct row {
		const char	*version;
		bool		 second_queue, delivered, nacked, sends_flow;
	} rows[] = {
		{ "4.2.9", false, true, false, false }, { "4.3.0", false, true, true, true },
		{ "4.3.0", true, true, false, true }, { "4.3.0", false, false, false, true },
	};
	struct peer p;

	(void)state;
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
		listen_on(&p, row->version, "q", true);
		if (row->second_queue) {
			rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "other" });
			peer_consumed(&p, "c1");
		}
		if (row->delivered)
			peer_deliver(&p, 1, "c0", rmq_bytes("x"), 10);
		peer_send(&p, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){ peer_string("c0"), 1 });
		if (row->nacked)
			expect_requeue_of_all(&p);
		if (row->sends_flow)
			peer_expect(&p, AMQP_CHANNEL_FLOW_METHOD);
		peer_expect(&p, AMQP_CHANNEL_CLOSE_METHOD);
		peer_close(&p);
	}
}

static void
accept_consumer(struct peer *p)
{
	peer_listen(p, &config);
	p->version = "4.3.0";
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q" });
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
	peer_consumed(p, "c0");
	peer_event(p, RMQ_READY);
}

/* The broker cancels the consumer, and then reports a timeout with a close that crosses the session's. */
static void
cross_closes(struct peer *p, const char *tag, bool replies_to_flow)
{
	peer_send(p, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){ peer_string(tag), 1 });
	peer_event(p, RMQ_LOST);
	peer_expect(p, AMQP_CHANNEL_FLOW_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_METHOD);
	if (replies_to_flow)
		peer_send(p, AMQP_CHANNEL_FLOW_OK_METHOD, &(amqp_channel_flow_ok_t){ .active = 1 });
	peer_refuse_step(p, 406, "PRECONDITION_FAILED - delivery acknowledgement on channel 1 timed out", 0);
}

static void
test_a_crossing_close_is_answered_only_if_it_came_before_ours(void **state)
{
	struct peer p;

	(void)state;
	accept_consumer(&p);
	cross_closes(&p, "c0", true);
	peer_expect_nothing(&p);
	peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(&p);
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_declared(&p, "q");
	peer_consumed(&p, "c0.1");
	peer_event(&p, RMQ_READY);

	cross_closes(&p, "c0.1", false);
	peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_expect(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_close(&p);
}

static void
test_a_channel_error_after_an_unanswered_close_costs_only_the_connection(void **state)
{
	static const char error[] = "CHANNEL_ERROR - second 'channel.open' seen";
	struct peer p;

	(void)state;
	accept_consumer(&p);
	cross_closes(&p, "c0", true);
	peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_expect(&p, AMQP_CHANNEL_OPEN_METHOD);
	peer_close_connection(&p, 504, error);
	peer_event(&p, RMQ_LOST);

	/* On a new connection, the same error has no such excuse. */
	peer_accept(&p);
	peer_handshake(&p);
	peer_expect(&p, AMQP_CHANNEL_OPEN_METHOD);
	peer_close_connection(&p, 504, error);
	peer_failed(&p, RMQ_PROTOCOL, error);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_a_server_named_queue_is_deleted_and_only_since_4_2),
		cmocka_unit_test(test_a_cancel_is_answered_by_a_nack_only_for_one_queue_and_since_4_3),
		cmocka_unit_test(test_a_crossing_close_is_answered_only_if_it_came_before_ours),
		cmocka_unit_test(test_a_channel_error_after_an_unanswered_close_costs_only_the_connection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
