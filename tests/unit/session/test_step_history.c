/* SPDX-License-Identifier: MIT */
/* What a session remembers of earlier refusals, and what it forgets. */
#include <stdio.h>

#include "peer.h"

enum { ACCEPTED, DENIED = 403, MISSING = 404, LOCKED = 405, HOUR_MS = 3600000 };
enum request { DECLARE, LOOK };

static void
accept_session(struct peer *p)
{
	peer_turns(p);
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
}

/* Discards what the session has sent and reported so far. */
static void
discard(struct peer *p)
{
	peer_turns(p);
	p->used = p->in.len;
	p->first_event = p->nevents;
}

/* Expects a request for the queue, and accepts it or refuses it with the reply code. */
static void
reply(struct peer *p, enum request request, int code)
{
	const amqp_queue_declare_t *d = peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);

	assert_int_equal(d->passive, request == LOOK);
	if (code == ACCEPTED) {
		peer_declared(p, "q");
		return;
	}
	discard(p);
	peer_refuse_step(p, code, "refused", AMQP_QUEUE_DECLARE_METHOD);
}

static void
refuse_and_reopen(struct peer *p, enum request request, int code)
{
	reply(p, request, code);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
}

static void
expect_no_creation(struct peer *p)
{
	reply(p, LOOK, MISSING);
	peer_turns(p);
	assert_int_equal(p->mq->state, SESSION_WAITING);
}

static void
start_sender(struct peer *p, enum rmq_declare declare)
{
	peer_listen(p, &(struct rmq_config){ .confirm = true, .keep_trying = true, .heartbeat = HOUR_MS });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q", .declare = declare, .denied_will_do = true });
	accept_session(p);
}

static void
publish(struct peer *p, const char *queue)
{
	struct rmq_error e;

	peer_turns(p);
	assert_true(rmq_publish(p->mq, &(struct rmq_message){ .exchange = rmq_bytes(""), .body = rmq_bytes("x"),
	    .routing_key = rmq_bytes(queue), .mandatory = true, .cookie = rmq_counts(p->mq).accepted + 1 }, &e));
	discard(p);
}

static void
test_a_denied_declaration_is_repeated_after_a_reconnect(void **state)
{
	struct peer p;

	(void)state;
	start_sender(&p, RMQ_FIND_OR_MAKE);
	refuse_and_reopen(&p, LOOK, DENIED);
	peer_expect_nothing(&p);
	accept_session(&p);
	assert_true(permission_denies_look(p.mq, "q"));
	refuse_and_reopen(&p, LOOK, MISSING);
	reply(&p, DECLARE, ACCEPTED);
	peer_event(&p, RMQ_READY);
	assert_false(permission_denies_look(p.mq, "q"));
	peer_close(&p);
}

static void
test_an_optional_declaration_stays_skipped(void **state)
{
	struct peer p;

	(void)state;
	start_sender(&p, RMQ_MAKE_IF_ALLOWED);
	refuse_and_reopen(&p, DECLARE, DENIED);
	accept_session(&p);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_a_denied_description_stays_skipped(void **state)
{
	struct peer p;

	(void)state;
	start_sender(&p, RMQ_ASSUME);
	rmq_declare_exchange(p.mq, &(struct rmq_exchange){ .name = "x", .declare = RMQ_FIND, .describe = true });
	discard(&p);
	peer_ok(&p, AMQP_EXCHANGE_DECLARE_OK_METHOD);
	peer_refuse_step(&p, DENIED, "refused", AMQP_EXCHANGE_DECLARE_METHOD);
	accept_session(&p);
	peer_expect(&p, AMQP_EXCHANGE_DECLARE_METHOD);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_the_exclusive_queue_of_another_client_is_never_created(void **state)
{
	struct peer p;

	(void)state;
	start_sender(&p, RMQ_FIND_OR_MAKE);
	refuse_and_reopen(&p, LOOK, LOCKED);
	accept_session(&p);
	peer_expect_nothing(&p);
	rmq_retry_records(p.mq, RMQ_RETRY_UNROUTABLE);
	publish(&p, "q");
	peer_return(&p, AMQP_NO_ROUTE, "", "q", rmq_bytes("x"));
	accept_session(&p);
	expect_no_creation(&p);
	accept_session(&p);
	accept_session(&p);	/* an outage while the queue is awaited */
	expect_no_creation(&p);
	peer_close(&p);
}

static void
return_message(struct peer *p, enum rmq_event_type expected)
{
	peer_return(p, AMQP_NO_ROUTE, "", "q", rmq_bytes("x"));
	peer_ack(p, 0, true);
	peer_event(p, expected);
}

static void
start_with_deleted_queue(struct peer *p)
{
	start_sender(p, RMQ_FIND);
	reply(p, LOOK, ACCEPTED);
	publish(p, "q");
	return_message(p, RMQ_NACKED);
	p->channel = INSPECT_CHANNEL;
	peer_expect(p, AMQP_CHANNEL_OPEN_METHOD);
	peer_ok(p, AMQP_CHANNEL_OPEN_OK_METHOD);
	reply(p, LOOK, MISSING);
	p->channel = 0;
	peer_wait(p, 250);
	discard(p);
	return_message(p, RMQ_RETURNED);
}

static void
test_returns_are_retried_once_a_reconnect_finds_the_deleted_queue(void **state)
{
	struct peer p;

	(void)state;
	start_with_deleted_queue(&p);
	accept_session(&p);
	reply(&p, LOOK, ACCEPTED);
	publish(&p, "q");
	return_message(&p, RMQ_NACKED);
	peer_close(&p);
}

static void
test_returns_are_retried_once_the_deleted_queue_takes_a_message(void **state)
{
	struct peer p;

	(void)state;
	start_with_deleted_queue(&p);
	publish(&p, "other");
	peer_ack(&p, 0, true);
	publish(&p, "q");
	return_message(&p, RMQ_RETURNED);
	publish(&p, "q");
	peer_ack(&p, 0, true);
	publish(&p, "q");
	return_message(&p, RMQ_NACKED);
	peer_close(&p);
}

/* The broker cancels a consumer, and refuses its next subscription with the reply code. */
static void
cancel_consumer(struct peer *p, int code)
{
	const amqp_basic_consume_t *consume;
	char tag[256];

	peer_listen(p, &(struct rmq_config){ .keep_trying = true, .heartbeat = HOUR_MS });
	rmq_declare_queue(p->mq, &(struct rmq_queue){ .name = "q" });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 1 });
	accept_session(p);
	reply(p, LOOK, ACCEPTED);
	peer_expect(p, AMQP_BASIC_QOS_METHOD);
	consume = peer_expect(p, AMQP_BASIC_CONSUME_METHOD);
	snprintf(tag, sizeof tag, "%.*s", RMQ_TEXT(bytes_from_amqp(consume->consumer_tag)));
	peer_ok(p, AMQP_BASIC_QOS_OK_METHOD);
	peer_send(p, AMQP_BASIC_CONSUME_OK_METHOD, &(amqp_basic_consume_ok_t){ peer_string(tag) });
	peer_send(p, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){ peer_string(tag), 1 });
	peer_expect(p, AMQP_CHANNEL_CLOSE_METHOD);
	peer_ok(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
	reply(p, LOOK, code);
	if (code == DENIED) {
		peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
		peer_channel(p);
		peer_refuse_step(p, DENIED, "refused", AMQP_BASIC_CONSUME_METHOD);
	}
	accept_session(p);
}

static void
test_a_queue_is_created_if_a_denial_directly_follows_the_cancel(void **state)
{
	struct peer p;

	(void)state;
	cancel_consumer(&p, DENIED);
	refuse_and_reopen(&p, LOOK, MISSING);
	reply(&p, DECLARE, ACCEPTED);
	peer_event(&p, RMQ_MADE);
	peer_close(&p);
}

static void
test_a_deleted_queue_is_awaited_even_after_a_later_denial(void **state)
{
	struct peer p;

	(void)state;
	cancel_consumer(&p, MISSING);
	expect_no_creation(&p);
	accept_session(&p);
	peer_close_connection(&p, DENIED, "refused");
	accept_session(&p);
	expect_no_creation(&p);
	peer_close(&p);
}

static void
deny_connection(struct peer *p)
{
	peer_expect(p, AMQP_EXCHANGE_DECLARE_METHOD);
	peer_close_connection(p, AMQP_NOT_ALLOWED, "refused");
}

static void
test_only_an_answered_order_resets_the_count_of_refusals(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .heartbeat = HOUR_MS, .retry_limit = HOUR_MS });
	accept_session(&p);
	for (int incident = 0; incident < 3; incident++) {
		rmq_look_at_exchange(p.mq, "x");
		for (int i = 0; i < 4; i++) {
			deny_connection(&p);
			discard(&p);
			assert_false(rmq_failed(p.mq));
			peer_wait(&p, 31000);
			accept_session(&p);
		}
		if (incident < 2) {
			discard(&p);
			peer_ok(&p, AMQP_EXCHANGE_DECLARE_OK_METHOD);
			peer_event(&p, RMQ_ANSWERED);
		}
	}
	deny_connection(&p);
	peer_failed(&p, RMQ_DENIED, "refused");
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_denied_declaration_is_repeated_after_a_reconnect),
		cmocka_unit_test(test_an_optional_declaration_stays_skipped),
		cmocka_unit_test(test_a_denied_description_stays_skipped),
		cmocka_unit_test(test_the_exclusive_queue_of_another_client_is_never_created),
		cmocka_unit_test(test_returns_are_retried_once_a_reconnect_finds_the_deleted_queue),
		cmocka_unit_test(test_returns_are_retried_once_the_deleted_queue_takes_a_message),
		cmocka_unit_test(test_a_queue_is_created_if_a_denial_directly_follows_the_cancel),
		cmocka_unit_test(test_a_deleted_queue_is_awaited_even_after_a_later_denial),
		cmocka_unit_test(test_only_an_answered_order_resets_the_count_of_refusals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
