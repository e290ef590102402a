/* SPDX-License-Identifier: MIT */
/* Topic patterns, exchange types in refusals, and the final round trips. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "expect/drain.h"
#include "expect/routing.h"

static bool
matches(const char *pattern, const char *key)
{
	return routing_matches(&(struct opt_list){ &pattern, 1 }, rmq_bytes(key));
}

static void
topic_patterns(void **state)
{
	(void)state;
	assert_true(matches("a.b", "a.b") && matches("a.*", "a.b") && matches("a.*", "a.") && matches("", ""));
	assert_true(matches("#", "") && matches("a.#", "a") && matches("#.c.#.d", "a.c.c.d"));
	assert_false(matches("a", "a.b") || matches("a.*", "a") || matches("a.*", "a.b.c") || matches("a*", "ab"));
	assert_false(matches("*", "") || matches("", "a") || matches("#.c", "c.d"));
}

static void
types_of_exchanges(void **state)
{
	(void)state;
	assert_int_equal(routing_of_type("direct"), ROUTING_EXACT);
	assert_int_equal(routing_of_type("fanout"), ROUTING_IGNORES_KEYS);
	assert_int_equal(routing_of_type("headers"), ROUTING_IGNORES_KEYS);
	assert_int_equal(routing_of_type("x-random"), ROUTING_BY_BROKER);
	assert_int_equal(routing_of_type(NULL), ROUTING_UNKNOWN);
}

static bool
completes(struct expect_drain *drain, uint32_t depth)
{
	drain->cookie = 1;
	drain_event(drain,
	    &(struct rmq_event){ .type = RMQ_ANSWERED, .cookie = 1, .count = RMQ_COUNT_EXACT, .messages = depth });
	return drain->complete;
}

static void
draining_ends_after_the_backlog(void **state)
{
	struct expect_drain idle = { 0 }, busy = { 0 };

	(void)state;
	assert_false(completes(&idle, 0));
	assert_true(completes(&idle, 0));
	assert_false(completes(&busy, 1));
	assert_false(completes(&busy, 9));
	drain_event(&busy, &(struct rmq_event){ .type = RMQ_DELIVERED });
	assert_true(completes(&busy, 9));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(topic_patterns),
		cmocka_unit_test(types_of_exchanges),
		cmocka_unit_test(draining_ends_after_the_backlog),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
