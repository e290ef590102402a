/* SPDX-License-Identifier: MIT */
/* The limits of a resident handler's lookahead. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/control/lookahead.h"

/* The estimate after many jobs that took no time. */
static size_t
limit(int64_t round_trip_ms, bool counted, size_t body_size)
{
	struct lookahead l = { .load = 1, .resident = true, .round_trip_ms = round_trip_ms };

	for (int i = 0; i < 20000; i++) {
		lookahead_delivered(&l, body_size, counted, false, 0);
		lookahead_job_ended(&l, 0);
	}
	return l.estimate;
}

static void
test_counted_limit_grows_with_the_distance(void **state)
{
	(void)state;
	assert_int_equal(limit(0, false, 100), 1024);
	assert_int_equal(limit(0, true, 100), 64);
	assert_int_equal(limit(9, true, 100), 64);
	assert_int_equal(limit(10, true, 100), 640);
	assert_int_equal(limit(20, false, 100), 4096);
	assert_int_equal(limit(20, true, 100), 1280);
	assert_int_equal(limit(200, true, 100), 4096);
	assert_in_range(limit(20, true, 1 << 20), 1, 4);
}

/* The estimate for one slot that has started four commands in each ms. */
static size_t
spawned_limit(int64_t round_trip_ms)
{
	struct lookahead l = { .load = 1, .round_trip_ms = round_trip_ms };

	for (int i = 0; i < 4000; i++)
		lookahead_job_ended(&l, i / 4);
	return l.estimate;
}

static void
test_a_slow_link_doubles_the_limit_for_commands(void **state)
{
	(void)state;
	assert_int_equal(spawned_limit(0), 32);
	assert_int_equal(spawned_limit(9), 32);
	assert_int_equal(spawned_limit(20), 64);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_counted_limit_grows_with_the_distance),
		cmocka_unit_test(test_a_slow_link_doubles_the_limit_for_commands),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
