/* SPDX-License-Identifier: MIT */
/* Slow links, slow readers, and a broker that is slow with one thing: no time counts that is not the broker's. */

#include <sys/socket.h>

#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "peer.h"

static char large[1 << 20];

/* A consumer of "q", and a second one that is not subscribed yet if `ready` is false. */
static void
consume(struct peer *p, bool ready)
{
	peer_listen(p, &(struct rmq_config){ .heartbeat = 3600000, .retry_limit = -1 });
	rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 100 });
	if (!ready)
		rmq_consume(p->mq, &(struct rmq_consumer){ .queue = "other", .prefetch = 100 });
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
	peer_consumed(p, "c0");
	if (ready)
		peer_event(p, RMQ_READY);
}

static void
stop_consuming(struct peer *p)
{
	rmq_stop_consuming(p->mq);
	peer_expect(p, AMQP_BASIC_CANCEL_METHOD);
}

static void
stopped(struct peer *p)
{
	amqp_basic_cancel_ok_t ok = { peer_string("c0") };

	peer_send(p, AMQP_BASIC_CANCEL_OK_METHOD, &ok);
	peer_event(p, RMQ_STOPPED);
}

static void
test_alarm_that_ended_while_the_caller_was_stopped(void **state)
{
	amqp_connection_blocked_t blocked = { peer_string("low on memory") };
	struct peer p;

	(void)state;
	peer_with_records(&p, 1);
	peer_send(&p, AMQP_CONNECTION_BLOCKED_METHOD, &blocked);
	peer_event(&p, RMQ_BLOCKED);
	assert_int_not_equal(peer_sleep(&p), 0);
	peer_wait(&p, 100000);
	peer_ok(&p, AMQP_CONNECTION_UNBLOCKED_METHOD);
	rmq_io(p.mq, POLLIN);
	peer_event(&p, RMQ_UNBLOCKED);
	peer_close(&p);
}

static void
test_answer_that_is_not_read(void **state)
{
	amqp_basic_cancel_ok_t ok = { peer_string("c0") };
	struct peer p;

	(void)state;
	consume(&p, true);
	stop_consuming(&p);
	p.holds = true;
	peer_deliver(&p, 1, "c0", rmq_bytes("x"), 10);
	peer_send(&p, AMQP_BASIC_CANCEL_OK_METHOD, &ok);
	for (int i = 0; i < 10; i++) {
		peer_turn(&p);
		peer_wait(&p, 10000);
	}
	p.holds = false;
	peer_event(&p, RMQ_DELIVERED);
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

/* The answer is in the socket, but the caller was stopped, and sees first that its time is over. */
static void
test_caller_that_was_stopped(void **state)
{
	amqp_basic_cancel_ok_t ok = { peer_string("c0") };
	struct peer p;

	(void)state;
	consume(&p, true);
	stop_consuming(&p);
	assert_int_not_equal(peer_sleep(&p), 0);
	peer_wait(&p, 100000);
	peer_send(&p, AMQP_BASIC_CANCEL_OK_METHOD, &ok);
	poll(NULL, 0, 10);	/* for TCP */
	rmq_io(p.mq, POLLIN);
	peer_event(&p, RMQ_STOPPED);
	peer_close(&p);
}

/* Who takes no messages connects again all the same. */
static void
test_handshake_of_a_slow_reader(void **state)
{
	struct peer p;

	(void)state;
	consume(&p, true);
	p.holds = true;
	peer_hang_up(&p);
	peer_event(&p, RMQ_LOST);
	peer_accept(&p);
	peer_handshake(&p);
	peer_channel(&p);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	peer_close(&p);
}

static void
test_answer_behind_messages(void **state)
{
	struct peer p;

	(void)state;
	consume(&p, true);
	stop_consuming(&p);
	for (uint64_t tag = 1; tag <= 20; tag++) {
		peer_wait(&p, 25000);
		peer_turns(&p);
		peer_deliver(&p, tag, "c0", rmq_bytes("x"), 10);
		peer_event(&p, RMQ_DELIVERED);
	}
	stopped(&p);
	peer_close(&p);
}

static void
test_close_behind_one_slow_frame(void **state)
{
	static const uint8_t frame[] = { FRAME_BODY, 0, CHANNEL, 0, 0, 0, 1, 'x', FRAME_END };
	struct peer p;

	(void)state;
	consume(&p, true);
	rmq_close(p.mq);
	peer_expect_close(&p);
	for (size_t i = 0; i < sizeof frame; i++) {
		peer_wait(&p, 25000);
		peer_turns(&p);
		peer_raw(&p, &frame[i], 1);
		peer_turns(&p);
	}
	peer_ok(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_ok(&p, AMQP_CONNECTION_CLOSE_OK_METHOD);
	peer_event(&p, RMQ_CLOSED);
	peer_close(&p);
}

/* After a signal or a time limit, messages for ever are no answer. */
static void
test_no_answer_behind_messages(void **state)
{
	struct peer p;

	(void)state;
	consume(&p, true);
	stop_consuming(&p);
	rmq_hurry(p.mq);
	for (uint64_t tag = 1; tag <= 10 && p.mq->state == SESSION_READY; tag++) {
		peer_wait(&p, 4000);
		peer_deliver(&p, tag, "c0", rmq_bytes("x"), 10);
		peer_turns(&p);
	}
	assert_int_not_equal(p.mq->state, SESSION_READY);
	peer_close(&p);
}

/* What came before the session was ready is lost with the connection, too. */
static void
test_lost_before_it_is_ready(void **state)
{
	struct peer p;

	(void)state;
	consume(&p, false);
	peer_deliver(&p, 1, "c0", rmq_bytes("x"), 10);
	assert_int_equal(peer_event(&p, RMQ_DELIVERED)->consumer, 0);
	peer_hang_up(&p);
	peer_event(&p, RMQ_LOST);
	peer_close(&p);
}

/* The connection is gone, and what came before lies there. */
static void
test_gone_while_nobody_reads(void **state)
{
	struct linger at_once = { .l_onoff = 1 };
	struct peer p;

	(void)state;
	consume(&p, true);
	p.holds = true;
	for (uint64_t tag = 1; tag <= 5; tag++)
		peer_deliver(&p, tag, "c0", (struct rmq_bytes){ 100000, large }, 131064);
	peer_turns(&p);
	setsockopt(p.fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
	peer_hang_up(&p);
	peer_turns(&p);
	assert_false(peer_turn(&p));
	p.holds = false;
	for (int i = 0; i < 3; i++)
		peer_event(&p, RMQ_DELIVERED);
	peer_close(&p);
}

/* The full buffer kept the socket from being read for two heartbeats, which says nothing about the broker. */
static void
test_reading_ahead_after_two_heartbeats(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .heartbeat = 1000, .retry_limit = -1 });
	rmq_consume(p.mq, &(struct rmq_consumer){ .queue = "q", .prefetch = 100 });
	peer_accept(&p);
	peer_handshake(&p);
	peer_channel(&p);
	peer_consumed(&p, "c0");
	peer_event(&p, RMQ_READY);
	p.holds = true;
	for (uint64_t tag = 1; !connection_choked(&p.mq->connection); tag++) {
		peer_deliver(&p, tag, "c0", (struct rmq_bytes){ 100000, large }, 131064);
		peer_turns(&p);
	}
	peer_frame(&p, FRAME_HEARTBEAT, 0, "", 0);
	peer_turns(&p);
	peer_wait(&p, 2000);
	peer_turns(&p);
	assert_false(connection_choked(&p.mq->connection));
	assert_int_equal(p.mq->state, SESSION_READY);
	peer_close(&p);
}

static ssize_t
read_little(struct peer *p, void *data, size_t room)
{
	return recv(p->fd, data, room < 10000 ? room : 10000, 0);
}

static void
test_message_that_takes_minutes(void **state)
{
	struct peer_content c = { 0 };
	struct peer p;

	(void)state;
	peer_open(&p, &(struct rmq_config){ .confirm = true, .heartbeat = 3600000 });
	peer_ready(&p);
	p.read = read_little;
	peer_publish(&p, "k", (struct rmq_bytes){ sizeof large, large }, 1);
	for (int i = 0; i < 100; i++) {
		peer_turn(&p);
		peer_wait(&p, 1000);
	}
	peer_no_event(&p);
	p.read = NULL;
	peer_expect_publish(&p, &c);
	assert_int_equal(c.body.len, sizeof large);
	peer_ack(&p, 1, false);
	peer_counts(&p, 1, 0, 0, 0);
	peer_content_free(&c);
	peer_close(&p);
}

/* All others are confirmed, and there is room for more: but not for any number. */
static void
test_one_that_is_never_confirmed(void **state)
{
	struct peer_content c = { 0 };
	struct peer p;
	uint64_t n = 1;

	(void)state;
	peer_open(&p, &(struct rmq_config){ .confirm = true, .heartbeat = 3600000, .window_bytes = 65536 });
	peer_ready(&p);
	peer_publish(&p, "k", rmq_bytes("first"), n);
	peer_expect_publish(&p, &c);
	while (rmq_can_publish(p.mq) && n < 10000) {
		peer_publish(&p, "k", (struct rmq_bytes){ 1000, large }, ++n);
		peer_expect_publish(&p, &c);
		peer_ack(&p, n, false);
		peer_turn(&p);
	}
	assert_in_range(n, 100, 1000);
	peer_ack(&p, 1, false);
	peer_turns(&p);
	assert_true(rmq_can_publish(p.mq));
	peer_content_free(&c);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_answer_that_is_not_read),
		cmocka_unit_test(test_caller_that_was_stopped),
		cmocka_unit_test(test_alarm_that_ended_while_the_caller_was_stopped),
		cmocka_unit_test(test_handshake_of_a_slow_reader),
		cmocka_unit_test(test_answer_behind_messages),
		cmocka_unit_test(test_close_behind_one_slow_frame),
		cmocka_unit_test(test_no_answer_behind_messages),
		cmocka_unit_test(test_lost_before_it_is_ready),
		cmocka_unit_test(test_gone_while_nobody_reads),
		cmocka_unit_test(test_reading_ahead_after_two_heartbeats),
		cmocka_unit_test(test_message_that_takes_minutes),
		cmocka_unit_test(test_one_that_is_never_confirmed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
