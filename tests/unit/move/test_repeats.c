/* SPDX-License-Identifier: MIT */
/* In a large run, every moved message is recognized, and hardly any new one. */

#include <stdio.h>

#include "move/repeats.h"
#include "peer.h"

enum { MESSAGES = 200000, ARRIVALS = 3600 };

static struct rmq_bytes
body_of(int number)
{
	static char text[32];

	snprintf(text, sizeof text, "{\"order\":%d}", number);
	return rmq_bytes(text);
}

static bool
is_repeat(struct repeats *r, struct rmq *mq, int number)
{
	return repeats_check(r, mq, &(struct rmq_delivery){ .body = body_of(number), .properties = { 2, "\0" } });
}

static void
test_false_positive_rate(void **state)
{
	const struct rmq_properties none = { 0 };
	struct repeats r = { 0 };
	struct peer p;
	int mistaken = 0;

	(void)state;
	peer_open(&p, &(struct rmq_config){ 0 });
	repeats_expect(&r, MESSAGES);
	for (int i = 0; i < MESSAGES; i++) {
		assert_false(is_repeat(&r, p.mq, i));
		repeats_remember(&r, &(struct rmq_message){ .body = body_of(i), .properties = &none });
	}
	for (int i = 0; i < MESSAGES; i++) {
		assert_true(is_repeat(&r, p.mq, i));
		mistaken += is_repeat(&r, p.mq, MESSAGES + i);
	}
	assert_in_range(mistaken, 0, MESSAGES / 1000);
	repeats_free(&r);
	peer_close(&p);
}

enum text_kind { COUNTER, TIMESTAMP, JSON, TEXT_KINDS };

/* The indent decides where the varying bytes lie in the words that are hashed. */
static struct rmq_bytes
text_of(enum text_kind kind, int indent, int number)
{
	static char text[80];

	if (kind == COUNTER)
		snprintf(text, sizeof text, "%*sdirect %d", indent, "", number);
	else if (kind == TIMESTAMP)
		snprintf(text, sizeof text, "%*s2026-01-31T10:%02d:%02d", indent, "", number / 60, number % 60);
	else
		snprintf(text, sizeof text, "%*s{\"shop\":%d,\"order\":%d}", indent, "", number / 100, number % 100);
	return rmq_bytes(text);
}

/* Moves texts as they arrive in a source that was empty, and returns how many were taken for repeats. */
static int
count_mistaken(struct rmq *mq, enum text_kind kind, int indent)
{
	const struct rmq_properties none = { 0 };
	struct repeats r = { 0 };
	int mistaken = 0;

	for (int i = 0; i < ARRIVALS; i++) {
		struct rmq_bytes body = text_of(kind, indent, i);

		mistaken += repeats_check(&r, mq, &(struct rmq_delivery){ .body = body, .properties = { 2, "\0" } });
		repeats_remember(&r, &(struct rmq_message){ .body = body, .properties = &none });
	}
	repeats_free(&r);
	return mistaken;
}

static void
test_texts_that_differ_at_their_end(void **state)
{
	struct peer p;

	(void)state;
	peer_open(&p, &(struct rmq_config){ 0 });
	for (enum text_kind kind = COUNTER; kind < TEXT_KINDS; kind++)
		for (int indent = 0; indent < 8; indent++)
			assert_in_range(count_mistaken(p.mq, kind, indent), 0, 1);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_false_positive_rate),
		cmocka_unit_test(test_texts_that_differ_at_their_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
