/* SPDX-License-Identifier: MIT */
/* What a worker remembers of messages that come back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "worker/outcome/finished.h"

static void
it_is_known_once_and_how_it_ended(void **state)
{
	struct finished f = { .places = 2 };
	const struct task good = { .content = 1, .label = "a" }, bad = { .content = 2, .label = "b" };
	bool succeeded;

	(void)state;
	assert_false(finished_take(&f, &good, &succeeded));
	finished_add(&f, &good, true, 0);
	finished_add(&f, &bad, false, 0);
	assert_true(finished_take(&f, &bad, &succeeded));
	assert_false(succeeded);
	assert_true(finished_take(&f, &good, &succeeded));
	assert_true(succeeded);
	assert_false(finished_take(&f, &good, &succeeded));
	free(f.memory);
}

static void
the_oldest_makes_room(void **state)
{
	struct finished f = { .places = 2 };
	struct task t = { .label = "a" };
	bool succeeded;

	(void)state;
	for (t.content = 1; t.content <= 3; t.content++)
		finished_add(&f, &t, true, 0);
	t.content = 1;
	assert_false(finished_take(&f, &t, &succeeded));
	t.content = 3;
	assert_true(finished_take(&f, &t, &succeeded));
	free(f.memory);
}

static void
without_an_id_nothing_is_known(void **state)
{
	struct finished f = { .places = 2 };
	const struct task t = { .label = "key" };
	bool succeeded;

	(void)state;
	finished_add(&f, &t, true, 0);
	assert_false(finished_take(&f, &t, &succeeded));
	assert_null(f.memory);
}

static void
a_job_without_an_id_is_known_for_twice_its_time_until_the_timeout(void **state)
{
	struct finished f = { .places = 2 };
	struct task t = { .content = 1, .forwards = true, .timed_out_after_ms = 1000 };
	bool succeeded;

	(void)state;
	finished_add(&f, &t, true, 5000);
	t.since = 7000;
	assert_true(finished_take(&f, &t, &succeeded));
	finished_add(&f, &t, true, 5000);
	t.since = 7001;
	assert_false(finished_take(&f, &t, &succeeded));
	t.has_id = true;
	finished_add(&f, &t, true, 5000);
	assert_true(finished_take(&f, &t, &succeeded));
	free(f.memory);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_is_known_once_and_how_it_ended),
		cmocka_unit_test(the_oldest_makes_room),
		cmocka_unit_test(without_an_id_nothing_is_known),
		cmocka_unit_test(a_job_without_an_id_is_known_for_twice_its_time_until_the_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
