/* SPDX-License-Identifier: MIT */
/* Messages that keep their routing key on the way to one queue, and giving up nacked records early. */
#include <string.h>

#include "peer.h"

#define ABSENT "NOT_FOUND - no queue 'key' in vhost '/'"

static void
start(struct peer *p, int64_t nack_limit)
{
	peer_open(p, &(struct rmq_config){ .confirm = true, .nack_limit = nack_limit });
	peer_ready(p);
}

static bool
publish(struct peer *p, const char *key, uint64_t cookie, bool needed)
{
	struct rmq_error error;

	return rmq_publish(p->mq, &(struct rmq_message){ .exchange = rmq_bytes(""), .routing_key = rmq_bytes("queue"),
	    .original_key = rmq_bytes(key), .needs_original_key = needed, .cookie = cookie }, &error);
}

static void
expect_key(struct peer *p, const char *key)
{
	struct peer_content content = { 0 };

	peer_expect_publish(p, &content);
	assert_string_equal(content.routing_key, key);
	if (strcmp(key, "queue") != 0)
		assert_non_null(memmem(content.properties.data, content.properties.len, "BCC", 3));
	peer_content_free(&content);
}

static void
refuse_check(struct peer *p, int code, const char *text)
{
	const amqp_queue_declare_t *declare = peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);

	assert_true(declare->passive);
	peer_expect_nothing(p);
	peer_refuse_step(p, code, text, AMQP_QUEUE_DECLARE_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
}

static void
test_checked_once_after_earlier_confirms(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, NULL, 1, false);
	expect_key(&p, "queue");
	publish(&p, "key", 2, false);
	publish(&p, NULL, 3, false);
	peer_expect_nothing(&p);
	peer_ack(&p, 1, false);
	refuse_check(&p, AMQP_NOT_FOUND, ABSENT);
	expect_key(&p, "key");
	expect_key(&p, "queue");
	publish(&p, "key", 4, false);
	expect_key(&p, "key");
	peer_ack(&p, 3, true);
	peer_counts(&p, 4, 0, 0, 0);
	assert_int_equal(p.mq->publisher.bytes, 0);
	peer_close(&p);
}

static void
test_only_absence_allows_the_key(void **state)
{
	static const struct { int code; const char *text, *why; } refusals[] = {
		{ AMQP_RESOURCE_LOCKED, "RESOURCE_LOCKED - cannot obtain exclusive access", "would get the message" },
		{ AMQP_ACCESS_REFUSED, "ACCESS_REFUSED - configure access to queue 'key' refused",
		    "the user lacks permission to check that no queue has that name" },
		{ AMQP_NOT_FOUND, "NOT_FOUND - something else", "would get the message" },
	};
	struct peer p;

	(void)state;
	for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
		start(&p, 0);
		publish(&p, "a key that is longer than the name of the queue", 1, false);
		refuse_check(&p, refusals[i].code, refusals[i].text);
		expect_key(&p, "queue");
		assert_non_null(strstr(peer_event(&p, RMQ_KEY_REPLACED)->text, refusals[i].why));
		peer_close(&p);
	}
}

static void
test_needed_key_is_refused(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "key", 1, true);
	publish(&p, "key", 2, false);
	peer_expect(&p, AMQP_QUEUE_DECLARE_METHOD);
	peer_declared(&p, "key");
	expect_key(&p, "queue");
	assert_string_equal(peer_event(&p, RMQ_KEY_REPLACED)->routing_key, "key");
	assert_int_equal(peer_event(&p, RMQ_REFUSED)->cookie, 1);
	assert_false(publish(&p, "key", 3, true));
	peer_ack(&p, 1, false);
	peer_turns(&p);
	assert_int_equal(rmq_counts(p.mq).unsettled, 0);
	assert_int_equal(rmq_counts(p.mq).settled_through, 2);
	peer_close(&p);
}

static void
assert_refused(struct peer *p, struct rmq_message m, const char *why)
{
	struct rmq_error error;

	m.needs_original_key = true;
	assert_false(rmq_publish(p->mq, &m, &error));
	assert_non_null(strstr(error.text, why));
}

static void
test_obstacles_without_asking(void **state)
{
	static char large[FRAME_MAX_OURS];
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error = { 0 };
	struct peer p;

	(void)state;
	start(&p, 0);
	assert_refused(&p, (struct rmq_message){ .exchange = rmq_bytes("x"), .original_key = rmq_bytes("key") },
	    "the message does not go directly to its queue");
	assert_refused(&p, (struct rmq_message){ .original_key = rmq_bytes("a\nb") },
	    "the broker cannot be asked whether a queue has that name");
	memset(large, 'x', sizeof large - 1);
	assert_true(rmq_table_set(headers, "large", RMQ_STRING, large, &error));
	assert_refused(&p, (struct rmq_message){ .original_key = rmq_bytes("key"),
	    .properties = &(struct rmq_properties){ .headers = headers } }, "there is no room for the BCC header");
	rmq_table_free(headers);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_stop_retrying(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 60000);
	publish(&p, "", 1, false);
	expect_key(&p, "");
	peer_nack(&p, 1, false);
	peer_turns(&p);
	assert_string_equal(peer_event(&p, RMQ_NACKED)->routing_key, "queue");
	rmq_stop_retrying(p.mq);
	assert_true(peer_event(&p, RMQ_NACKED)->given_up);
	peer_counts(&p, 0, 0, 1, 0);
	peer_wait(&p, 1000);
	peer_expect_nothing(&p);
	peer_close(&p);
}

static void
test_no_retry(void **state)
{
	struct peer p;

	(void)state;
	start(&p, RMQ_NO_RETRY);
	peer_records(&p, 1);
	peer_nack(&p, 1, false);
	assert_true(peer_event(&p, RMQ_NACKED)->given_up);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_checked_once_after_earlier_confirms),
		cmocka_unit_test(test_only_absence_allows_the_key),
		cmocka_unit_test(test_needed_key_is_refused),
		cmocka_unit_test(test_obstacles_without_asking),
		cmocka_unit_test(test_stop_retrying),
		cmocka_unit_test(test_no_retry),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
