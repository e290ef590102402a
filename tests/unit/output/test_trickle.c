/* SPDX-License-Identifier: MIT */
/* When the messages for a pipe stop coming one at a time. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "output/trickle.h"

static void
it_ends_after_100_messages(void **state)
{
	struct trickle t;

	(void)state;
	trickle_start(&t);
	trickle_update(&t, 99, true, 1000);
	assert_true(t.active);
	trickle_update(&t, 100, true, 1000);
	assert_false(t.active);
	assert_int_equal(trickle_deadline(&t), -1);
}

static void
only_waits_count_and_they_add_up(void **state)
{
	struct trickle t;

	(void)state;
	trickle_start(&t);
	trickle_update(&t, 0, true, 1000);
	assert_int_equal(trickle_deadline(&t), 1500);
	trickle_update(&t, 2, false, 1300);
	assert_int_equal(trickle_deadline(&t), -1);
	trickle_update(&t, 2, true, 60000);
	assert_int_equal(trickle_deadline(&t), 60200);
	trickle_update(&t, 3, true, 60199);
	assert_true(t.active);
	trickle_update(&t, 3, true, 60200);
	assert_false(t.active);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_ends_after_100_messages),
		cmocka_unit_test(only_waits_count_and_they_add_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
