/* SPDX-License-Identifier: MIT */
/* What is said of a connection as it comes and goes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "loop/link.h"

static const struct rmq_event ready = { .type = RMQ_READY };

static void
test_the_first_one_is_no_news(void **state)
{
	struct link l = { 0 };

	(void)state;
	assert_null(link_event(&l, &ready));
	assert_true(l.up);
}

/* The session opens another one after a refused record. */
static void
test_a_new_channel_is_no_news(void **state)
{
	struct link l = { 0 };

	(void)state;
	link_event(&l, &ready);
	assert_null(link_event(&l, &(struct rmq_event){ .type = RMQ_REFUSED }));
	assert_null(link_event(&l, &ready));
}

static void
test_lost_and_back(void **state)
{
	struct link l = { 0 };

	(void)state;
	link_event(&l, &ready);
	assert_string_equal(link_event(&l, &(struct rmq_event){
	    .type = RMQ_LOST, .text = rmq_bytes("gone"), .heard_at = rmq_now() - 9000,
	    .refusal = &(struct rmq_refusal){ 0 } }), "gone; connecting again");
	assert_false(l.up);
	assert_string_equal(link_event(&l, &ready), "reconnected after 0.0 s (since the loss was noticed)");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_first_one_is_no_news),
		cmocka_unit_test(test_a_new_channel_is_no_news),
		cmocka_unit_test(test_lost_and_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
