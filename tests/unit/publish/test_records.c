/* SPDX-License-Identifier: MIT */
/* Where records end and what became of them, for as long as somebody may ask. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "publish/records.h"

static void
test_a_window_that_moves(void **state)
{
	struct records r = { 0 };
	uint64_t i, oldest;

	(void)state;
	for (i = 1; i <= 100000; i++) {
		oldest = i > 1000 ? i - 1000 : 0;
		assert_true(records_put(&r, i, (struct input_position){ 10 * i }, oldest));
		assert_int_equal(records_at(&r, oldest)->end.offset, 10 * oldest);
		assert_int_equal(records_at(&r, i)->end.offset, 10 * i);
	}
	assert_in_range(r.size, 1001, 2048);
	records_free(&r);
}

static void
test_a_window_that_grows(void **state)
{
	struct records r = { 0 };
	uint64_t i, j;

	(void)state;
	for (i = 1; i <= 5000; i++) {
		assert_true(records_put(&r, i, (struct input_position){ 3 * i }, 0));
		records_at(&r, i)->returned = i % 3 == 0;
		records_at(&r, i)->given_up = i % 5 == 0;
	}
	for (j = 0; j <= 5000; j++) {
		assert_int_equal(records_at(&r, j)->end.offset, 3 * j);
		assert_int_equal(records_at(&r, j)->returned, j > 0 && j % 3 == 0);
		assert_int_equal(records_at(&r, j)->given_up, j > 0 && j % 5 == 0);
	}
	records_free(&r);
}

/* What is put in the place of an older one knows nothing of it. */
static void
test_a_place_is_used_again(void **state)
{
	struct records r = { 0 };

	(void)state;
	for (uint64_t i = 0; i < 1000; i++) {
		assert_true(records_put(&r, i, (struct input_position){ i }, i));
		assert_false(records_at(&r, i)->returned);
		records_at(&r, i)->returned = true;
	}
	assert_in_range(r.size, 1, 64);
	records_free(&r);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_window_that_moves),
		cmocka_unit_test(test_a_window_that_grows),
		cmocka_unit_test(test_a_place_is_used_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
