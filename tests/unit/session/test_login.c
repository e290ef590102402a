/* SPDX-License-Identifier: MIT */
/* Passwords that change, and tokens that end. */

#include <string.h>

#include <rmq_probe.h>

#include "peer.h"

enum { TOKEN_LIFE = 10000, NO_END = -1 };	/* ms; a heartbeat comes later */

static const struct rmq_config config = { .confirm = true, .new_passwords = true };

static void
reach(struct peer *p)
{
	peer_accept(p);
	peer_handshake(p);
	peer_channel(p);
	peer_event(p, RMQ_READY);
	assert_false(rmq_wants_password(p->mq));
}

/* The broker answers the login. */
static void
refuse_login(struct peer *p)
{
	peer_expect_header(p);
	peer_start(p, "PLAIN");
	peer_expect(p, AMQP_CONNECTION_START_OK_METHOD);
	peer_close_connection(p, 403, "ACCESS_REFUSED - Login was refused");
	peer_turns(p);
}

static void
test_asked_for_each_connection(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	assert_true(rmq_wants_password(p.mq));
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	peer_publish(&p, "k", rmq_bytes("x"), 1);
	peer_hang_up(&p);
	peer_event(&p, RMQ_LOST);
	peer_wait(&p, 1000);
	peer_turns(&p);
	assert_true(rmq_wants_password(p.mq));
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	peer_close(&p);
}

static void
test_nobody_is_asked_unless_configured(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &(struct rmq_config){ .confirm = true });
	assert_false(rmq_wants_password(p.mq));
	reach(&p);
	rmq_renew_password(p.mq, rmq_now() + TOKEN_LIFE);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_no_password_in_time(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	peer_turns(&p);
	peer_wait(&p, 11000);
	peer_failed(&p, RMQ_UNAVAILABLE, "timed out waiting for the password");
	peer_close(&p);
}

/* https://www.rabbitmq.com/amqp-0-9-1-reference#connection.update-secret */
static void
test_new_token_for_the_old_connection(void **state)
{
	static const char said[] = "\0\12\0\106\0\0\0\6secret\11new token\316", answer[] = "\0\12\0\107";
	amqp_method_number_t id;
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	rmq_renew_password(p.mq, rmq_now() + TOKEN_LIFE);
	reach(&p);
	peer_wait(&p, TOKEN_LIFE / 2);
	peer_turns(&p);
	assert_false(rmq_wants_password(p.mq));
	peer_wait(&p, TOKEN_LIFE / 4);
	peer_turns(&p);
	assert_true(rmq_wants_password(p.mq));
	rmq_renew_password(p.mq, rmq_now() + TOKEN_LIFE);
	assert_false(rmq_wants_password(p.mq));
	assert_true(peer_heard(&p, &id));
	assert_int_equal(id, CONNECTION_UPDATE_SECRET);
	assert_non_null(memmem(p.in.data, p.in.len, said, sizeof said - 1));
	peer_frame(&p, FRAME_METHOD, 0, answer, sizeof answer - 1);
	peer_turns(&p);
	peer_no_event(&p);
	assert_false(rmq_failed(p.mq));
	peer_close(&p);
}

/* What came too late for the broker is sent again, with another token. */
static void
test_refusal_of_an_old_token(void **state)
{
	struct peer_content c = { 0 };
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	peer_publish(&p, "k", rmq_bytes("x"), 1);
	peer_expect_publish(&p, &c);
	peer_refuse_step(&p, 403, "ACCESS_REFUSED - access to exchange 'logs' refused: \"Provided JWT token has expired\"",
	    AMQP_BASIC_PUBLISH_METHOD);
	peer_event(&p, RMQ_LOST);
	peer_wait(&p, 1000);
	peer_turns(&p);
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	peer_expect_publish(&p, &c);
	peer_ack(&p, 1, false);
	peer_counts(&p, 1, 0, 0, 0);
	peer_content_free(&c);
	peer_close(&p);
}

static void
test_login_with_an_old_token(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	rmq_renew_password(p.mq, rmq_now() - 1);
	peer_accept(&p);
	refuse_login(&p);
	peer_wait(&p, 1000);
	peer_turns(&p);
	assert_true(rmq_wants_password(p.mq));
	rmq_renew_password(p.mq, rmq_now() + TOKEN_LIFE);
	peer_accept(&p);
	refuse_login(&p);
	peer_failed(&p, RMQ_DENIED, "Login was refused");
	peer_close(&p);
}

static void
test_count_with_an_old_token(void **state)
{
	struct peer p;

	(void)state;
	peer_listen(&p, &config);
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	rmq_look_at_queue(p.mq, "q");
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_refuse_step(&p, 403, "ACCESS_REFUSED - Provided JWT token has expired", AMQP_QUEUE_DECLARE_METHOD);
	assert_string_equal(peer_event(&p, RMQ_LOST)->text,
	    "cannot use a queue: ACCESS_REFUSED - Provided JWT token has expired");
	peer_wait(&p, 1000);
	peer_turns(&p);
	rmq_renew_password(p.mq, NO_END);
	reach(&p);
	peer_declared(&p, "q");
	assert_int_equal(peer_event(&p, RMQ_ANSWERED)->code, 0);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_asked_for_each_connection),
		cmocka_unit_test(test_nobody_is_asked_unless_configured),
		cmocka_unit_test(test_no_password_in_time),
		cmocka_unit_test(test_new_token_for_the_old_connection),
		cmocka_unit_test(test_refusal_of_an_old_token),
		cmocka_unit_test(test_login_with_an_old_token),
		cmocka_unit_test(test_count_with_an_old_token),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
