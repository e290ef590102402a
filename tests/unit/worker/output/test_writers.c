/* SPDX-License-Identifier: MIT */
/* How long the worker waits for a process that never closes a resident handler's output. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/output/writers.h"

enum { NEVER = 1000 * 1000 };

/* The output grows by a byte each ms from `grows_from' until `grows_until'. */
struct situation {
	int64_t	 size_at_exit, grows_from, grows_until;
	int64_t	 stop_at, grace_ms;
};

static int64_t
size_at(const struct situation *s, int64_t now)
{
	if (now < s->grows_from)
		return s->size_at_exit;
	return s->size_at_exit + (now < s->grows_until ? now : s->grows_until) - s->grows_from;
}

static int64_t
given_up_at(struct situation s)
{
	struct writers w;

	writers_begin(&w, s.size_at_exit, 0);
	for (int64_t now = 0;; now++) {
		if (now >= s.stop_at)
			writers_stop(&w, s.stop_at + s.grace_ms - now, now);
		if (now >= w.check_at && !writers_keep_waiting(&w, size_at(&s, now), now))
			return now;
	}
}

static void
test_an_empty_or_growing_output_is_given_up_after_ten_seconds(void **state)
{
	(void)state;
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, NEVER }), 10000);
	assert_int_equal(given_up_at((struct situation){ 5, 0, NEVER, NEVER }), 10000);
}

static void
test_an_output_is_given_up_after_a_quiet_second(void **state)
{
	(void)state;
	assert_in_range(given_up_at((struct situation){ 5, NEVER, NEVER, NEVER }), 1000, 1050);
	assert_in_range(given_up_at((struct situation){ 0, 3000, 5000, NEVER }), 6000, 6100);
}

static void
test_a_stop_leaves_half_the_grace_and_five_seconds_at_most(void **state)
{
	(void)state;
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, 2000, 30000 }), 7000);
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, 2000, 6000 }), 5000);
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, 8000, 30000 }), 10000);
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, 2000, 600 }), 2300);
	assert_int_equal(given_up_at((struct situation){ 0, NEVER, NEVER, 2000, 0 }), 2000);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_empty_or_growing_output_is_given_up_after_ten_seconds),
		cmocka_unit_test(test_an_output_is_given_up_after_a_quiet_second),
		cmocka_unit_test(test_a_stop_leaves_half_the_grace_and_five_seconds_at_most),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
