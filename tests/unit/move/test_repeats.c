/* SPDX-License-Identifier: MIT */
/* In a large run, every moved message is recognized, and hardly any new one. */

#include <stdio.h>

#include "move/repeats.h"
#include "peer.h"

enum { MESSAGES = 200000 };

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

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_false_positive_rate) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
