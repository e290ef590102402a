/* SPDX-License-Identifier: MIT */
/* Messages at the distances at which they came: none sooner, and no flood behind what was late. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "publish/replay.h"

#define FAR INT64_C(3600000)
#define NOON INT64_C(1795417200000)

static void
test_without_a_pace(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 0);
	assert_true(replay_ready(&r, NOON));
	assert_true(replay_ready(&r, NOON + FAR));
	assert_int_equal(replay_time(&r), -1);
}

static void
test_distances_are_divided(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 10000);
	assert_true(replay_ready(&r, NOON));
	assert_false(replay_ready(&r, NOON + FAR));
	assert_int_equal(replay_time(&r), r.at + FAR / 10);
	r.at -= FAR / 10;
	assert_true(replay_ready(&r, NOON + FAR));
	assert_int_equal(replay_time(&r), -1);
	assert_false(replay_ready(&r, NOON + FAR + FAR));
	assert_int_equal(replay_time(&r), r.at + 2 * FAR / 10);
}

static void
test_slower_than_it_was(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 500);
	assert_true(replay_ready(&r, NOON));
	assert_false(replay_ready(&r, NOON + FAR));
	assert_int_equal(replay_time(&r), r.at + 2 * FAR);
}

static void
test_without_a_time_it_follows(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 1000);
	assert_true(replay_ready(&r, 0));
	assert_true(replay_ready(&r, NOON));
	assert_true(replay_ready(&r, 0));
	assert_false(replay_ready(&r, NOON + FAR));
}

/* What a blocked broker held up, and a time before the last one, is where distances begin anew. */
static void
test_who_is_late_begins_anew(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 1000);
	assert_true(replay_ready(&r, NOON));
	r.at -= 2 * FAR;
	assert_true(replay_ready(&r, NOON + FAR));
	assert_false(replay_ready(&r, NOON + 2 * FAR));
	assert_int_equal(replay_time(&r), r.at + FAR);
	assert_true(replay_ready(&r, NOON - FAR));
	assert_false(replay_ready(&r, NOON));
}

static void
test_who_is_a_little_older_goes_at_once(void **state)
{
	struct replay r;

	(void)state;
	replay_start(&r, 1000);
	assert_true(replay_ready(&r, NOON));
	r.at -= 2000;
	assert_true(replay_ready(&r, NOON + 2000));
	assert_true(replay_ready(&r, NOON));
	assert_true(replay_ready(&r, NOON + 2000));
	assert_false(replay_ready(&r, NOON + FAR));
	assert_int_equal(replay_time(&r), r.at + FAR);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_without_a_pace),
		cmocka_unit_test(test_distances_are_divided),
		cmocka_unit_test(test_slower_than_it_was),
		cmocka_unit_test(test_without_a_time_it_follows),
		cmocka_unit_test(test_who_is_late_begins_anew),
		cmocka_unit_test(test_who_is_a_little_older_goes_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
