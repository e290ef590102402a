/* SPDX-License-Identifier: MIT */
/* Messages that keep their routing key on the way to one queue, and giving up nacked records early. */
#include <string.h>

#include "peer.h"

#define EXCHANGE "queue.rmq-return"

static void
start(struct peer *p, int64_t nack_limit)
{
	peer_open(p, &(struct rmq_config){ .confirm = true, .nack_limit = nack_limit });
	peer_ready(p);
}

static bool
publish(struct peer *p, const char *key, uint64_t cookie, bool required)
{
	struct rmq_error error;

	return rmq_publish(p->mq, &(struct rmq_message){ .exchange = rmq_bytes(""), .routing_key = rmq_bytes("queue"),
	    .original = { .key = rmq_bytes(key), .queue_is_key = true, .required = required },
	    .body = rmq_bytes("body"), .cookie = cookie }, &error);
}

/* A key of NULL: by name. */
static void
expect_key(struct peer *p, const char *key)
{
	struct peer_content content = { 0 };

	peer_expect_publish(p, &content);
	assert_string_equal(content.exchange, key != NULL ? EXCHANGE : "");
	assert_string_equal(content.routing_key, key != NULL ? key : "queue");
	assert_true(key == NULL || memmem(content.properties.data, content.properties.len, "BCC", 3) != NULL);
	assert_null(memmem(content.properties.data, content.properties.len, "\2CC", 3));
	assert_int_equal(content.mandatory, key != NULL);
	assert_memory_equal(content.body.data, "body", 4);
	peer_content_free(&content);
}

static void
expect_declared_probe(struct peer *p, const char *key)
{
	peer_expect(p, AMQP_EXCHANGE_DECLARE_METHOD);
	peer_expect(p, AMQP_QUEUE_BIND_METHOD);
	expect_key(p, key);
	peer_expect_nothing(p);
}

static void
refuse(struct peer *p, int code, const char *text, amqp_method_number_t method)
{
	peer_refuse_step(p, code, text, method);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
	peer_event(p, RMQ_READY);
}

static void
test_declared_once_after_earlier_confirms(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, NULL, 1, false);
	expect_key(&p, NULL);
	publish(&p, "a", 2, false);
	publish(&p, NULL, 3, false);
	publish(&p, "b", 4, false);
	peer_expect_nothing(&p);
	peer_ack(&p, 1, false);
	expect_declared_probe(&p, "a");
	peer_ack(&p, 2, false);
	expect_key(&p, NULL);
	expect_key(&p, "b");
	publish(&p, "c", 5, false);
	expect_key(&p, "c");
	peer_ack(&p, 5, true);
	peer_counts(&p, 5, 0, 0, 0);
	peer_close(&p);
}

static void
refuse_exchange(struct peer *p, const char *key)
{
	expect_declared_probe(p, key);
	refuse(p, AMQP_ACCESS_REFUSED, "ACCESS_REFUSED", AMQP_EXCHANGE_DECLARE_METHOD);
	peer_expect(p, AMQP_QUEUE_BIND_METHOD);
	expect_key(p, key);
	peer_refuse_step(p, AMQP_NOT_FOUND, "NOT_FOUND - no exchange", AMQP_QUEUE_BIND_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(p);
	peer_event(p, RMQ_READY);
}

static void
refuse_lookup(struct peer *p, int code)
{
	p->channel = INSPECT_CHANNEL;
	peer_expect(p, AMQP_CHANNEL_OPEN_METHOD);
	peer_ok(p, AMQP_CHANNEL_OPEN_OK_METHOD);
	peer_expect(p, AMQP_QUEUE_DECLARE_METHOD);
	peer_refuse_step(p, code, "refused", AMQP_QUEUE_DECLARE_METHOD);
	peer_expect(p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	p->channel = 0;
}

static void
test_one_lookup_for_each_key(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "a", 1, true);
	publish(&p, "a", 2, true);
	publish(&p, "b", 3, false);
	refuse_exchange(&p, "a");
	refuse_lookup(&p, AMQP_NOT_FOUND);
	expect_key(&p, NULL);
	peer_ack(&p, 1, false);
	assert_string_equal(peer_event(&p, RMQ_KEY_REPLACED)->routing_key, "a");
	expect_key(&p, NULL);
	peer_expect_nothing(&p);
	peer_ack(&p, 2, true);
	refuse_lookup(&p, AMQP_RESOURCE_LOCKED);
	expect_key(&p, NULL);
	peer_ack(&p, 3, false);
	assert_string_equal(peer_event(&p, RMQ_KEY_DROPPED)->routing_key, "b");
	peer_close(&p);
}

static void
test_headers_without_room_for_cc(void **state)
{
	static char large[FRAME_MAX_OURS - 100], key[200];
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error = { 0 };
	struct peer p;

	(void)state;
	memset(large, 'x', sizeof large - 1);
	memset(key, 'k', sizeof key - 1);
	assert_true(rmq_table_set(headers, "large", RMQ_STRING, large, &error));
	start(&p, 0);
	publish(&p, key, 1, true);
	assert_true(rmq_publish(p.mq, &(struct rmq_message){ .routing_key = rmq_bytes("queue"), .cookie = 2,
	    .original = { .key = rmq_bytes(key), .required = true },
	    .properties = &(struct rmq_properties){ .headers = headers } }, &error));
	refuse_exchange(&p, key);
	refuse_lookup(&p, AMQP_NOT_FOUND);
	expect_key(&p, NULL);
	assert_non_null(strstr(peer_event(&p, RMQ_REFUSED)->text, "there is no room for the BCC header"));
	rmq_table_free(headers);
	peer_close(&p);
}

static void
test_unusable_for_a_minute(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "a", 1, true);
	publish(&p, "b", 2, false);
	refuse_exchange(&p, "a");
	refuse_lookup(&p, AMQP_ACCESS_REFUSED);
	refuse_lookup(&p, AMQP_NOT_FOUND);
	expect_key(&p, NULL);
	assert_int_equal(peer_event(&p, RMQ_REFUSED)->cookie, 1);
	publish(&p, "a", 3, true);
	assert_int_equal(peer_event(&p, RMQ_REFUSED)->cookie, 3);
	peer_ack(&p, 1, false);
	peer_turns(&p);
	assert_int_equal(rmq_counts(p.mq).settled_through, 3);
	assert_int_equal(p.mq->publisher.bytes, 0);
	for (int i = 0; i < 3; i++) {
		peer_frame(&p, FRAME_HEARTBEAT, 0, "", 0);
		peer_wait(&p, 21000);
		peer_expect_heartbeat(&p);
	}
	publish(&p, "d", 4, true);
	expect_declared_probe(&p, "d");
	peer_close(&p);
}

static void
test_vanished_exchange(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "a", 1, false);
	publish(&p, "b", 2, false);
	publish(&p, "c", 3, false);
	expect_declared_probe(&p, "a");
	peer_ack(&p, 1, false);
	expect_key(&p, "b");
	expect_key(&p, "c");
	refuse(&p, AMQP_NOT_FOUND, "NOT_FOUND", AMQP_BASIC_PUBLISH_METHOD);
	expect_declared_probe(&p, "b");
	peer_ack(&p, 1, false);
	expect_key(&p, "c");
	peer_ack(&p, 2, false);
	peer_counts(&p, 3, 0, 0, 0);
	assert_int_equal(rmq_counts(p.mq).repeated, 1);
	peer_close(&p);
}

static void
test_ignored_declaration_backs_off_and_ends(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "a", 1, false);
	for (int pause_ms = 50; pause_ms <= 3200; pause_ms *= 2) {
		expect_declared_probe(&p, "a");
		refuse(&p, AMQP_NOT_FOUND, "NOT_FOUND - no exchange", AMQP_QUEUE_BIND_METHOD);
		peer_wait(&p, pause_ms - 1);
		peer_expect_nothing(&p);
		peer_wait(&p, 1);
	}
	expect_declared_probe(&p, "a");
	refuse(&p, AMQP_NOT_FOUND, "NOT_FOUND - no exchange", AMQP_QUEUE_BIND_METHOD);
	peer_expect(&p, AMQP_EXCHANGE_DELETE_METHOD);
	expect_key(&p, "a");
	refuse(&p, AMQP_NOT_FOUND, "NOT_FOUND - no exchange", AMQP_BASIC_PUBLISH_METHOD);
	refuse_lookup(&p, AMQP_NOT_FOUND);
	expect_key(&p, NULL);
	assert_int_equal(rmq_counts(p.mq).repeated, 0);
	peer_close(&p);
}

static void
test_queue_that_is_down_keeps_the_key(void **state)
{
	struct peer p;

	(void)state;
	start(&p, 0);
	publish(&p, "a", 1, false);
	expect_declared_probe(&p, "a");
	peer_refuse_step(&p, AMQP_NOT_FOUND, "NOT_FOUND - home node 'rabbit@b' of durable queue 'queue' in vhost '/' "
	    "is down or inaccessible", AMQP_QUEUE_BIND_METHOD);
	peer_expect(&p, AMQP_CHANNEL_CLOSE_OK_METHOD);
	peer_channel(&p);
	expect_key(&p, "a");
	peer_close(&p);
}

static void
assert_refused(struct peer *p, struct rmq_message m, const char *why)
{
	struct rmq_error error;

	m.routing_key = rmq_bytes("queue");
	m.original.required = m.original.queue_is_key = true;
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
	memset(large, 'x', sizeof large - 1);
	assert_refused(&p, (struct rmq_message){ .exchange = rmq_bytes("x"), .original.key = rmq_bytes("key") },
	    "the message does not go directly to one queue");
	assert_refused(&p, (struct rmq_message){ .original.key = rmq_bytes(large) }, "it has more than 255 bytes");
	assert_true(rmq_table_set(headers, "large", RMQ_STRING, large, &error));
	assert_refused(&p, (struct rmq_message){ .original.key = rmq_bytes("key"),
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
	expect_declared_probe(&p, "");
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
		cmocka_unit_test(test_declared_once_after_earlier_confirms),
		cmocka_unit_test(test_one_lookup_for_each_key),
		cmocka_unit_test(test_headers_without_room_for_cc),
		cmocka_unit_test(test_unusable_for_a_minute),
		cmocka_unit_test(test_vanished_exchange),
		cmocka_unit_test(test_ignored_declaration_backs_off_and_ends),
		cmocka_unit_test(test_queue_that_is_down_keeps_the_key),
		cmocka_unit_test(test_obstacles_without_asking),
		cmocka_unit_test(test_stop_retrying),
		cmocka_unit_test(test_no_retry),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
