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
	struct task t = { .content = 1, .forwards = true, .latest.timeout_ms = 1000 };
	bool succeeded;

	(void)state;
	finished_add(&f, &t, true, 5000);
	t.latest.since = 7000;
	assert_true(finished_take(&f, &t, &succeeded));
	finished_add(&f, &t, true, 5000);
	t.latest.since = 7001;
	assert_false(finished_take(&f, &t, &succeeded));
	t.has_id = true;
	finished_add(&f, &t, true, 5000);
	assert_true(finished_take(&f, &t, &succeeded));
	free(f.memory);
}

static bool
is_known_at(struct finished *f, int64_t since, int64_t count)
{
	bool succeeded;

	return finished_take(f, &(struct task){ .content = 1, .forwards = true,
	    .latest = { .since = since, .count = count } }, &succeeded);
}

static void
a_record_lasts_two_timeouts_for_each_later_delivery(void **state)
{
	const struct task t = { .content = 1, .forwards = true, .latest = { .timeout_ms = 1000, .count = 2 } };
	const struct {
		int64_t	 since, count;
		bool	 known;
	} rows[] = { { 15000, 7, true }, { 15100, 7, false }, { 7000, 3, true }, { 7001, 3, false },
	    { 7000, 0, true }, { 7001, 0, false } };
	struct finished f = { .places = 2 };

	(void)state;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		finished_add(&f, &t, true, 5000);
		assert_int_equal(is_known_at(&f, rows[i].since, rows[i].count), rows[i].known);
	}
	free(f.memory);
}

static void
three_equal_jobs_that_come_from_a_peer_20_s_apart_all_run(void **state)
{
	const struct task t = { .content = 1, .forwards = true, .latest = { .timeout_ms = 2000, .count = 1 } };
	struct finished f = { .places = 4 };

	(void)state;
	for (int64_t now = 0; now <= 40000; now += 20000) {
		assert_false(is_known_at(&f, now, 1));
		finished_add(&f, &t, true, now + 3000);
	}
	free(f.memory);
}

static void
the_oldest_delivery_gives_the_timeout_of_all(void **state)
{
	const int64_t since[] = { 2900, 1000, 0 };
	struct task *tasks[3];
	struct schedule s;

	(void)state;
	assert_true(schedule_open(&s, 1));
	for (size_t i = 0; i < 3; i++) {
		assert_non_null(tasks[i] = task_new(&(struct rmq_delivery){ .tag = i + 1 }));
		tasks[i]->latest.since = since[i];
		assert_true(schedule_add(&s, tasks[i], 0));
	}
	tasks[2]->latest.owned = false;
	finished_note_timeout(&s, 3000);
	assert_int_equal(tasks[0]->latest.timeout_ms, 2000);
	assert_int_equal(tasks[1]->latest.timeout_ms, 2000);
	assert_int_equal(tasks[2]->latest.timeout_ms, 0);
	schedule_close(&s);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_is_known_once_and_how_it_ended),
		cmocka_unit_test(the_oldest_makes_room),
		cmocka_unit_test(without_an_id_nothing_is_known),
		cmocka_unit_test(a_job_without_an_id_is_known_for_twice_its_time_until_the_timeout),
		cmocka_unit_test(a_record_lasts_two_timeouts_for_each_later_delivery),
		cmocka_unit_test(three_equal_jobs_that_come_from_a_peer_20_s_apart_all_run),
		cmocka_unit_test(the_oldest_delivery_gives_the_timeout_of_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
