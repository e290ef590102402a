/* SPDX-License-Identifier: MIT */
/* The states of the health check. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/control/health.h"

enum { NOW = 10000 };

static struct health
checked(bool passed)
{
	struct health h = { .state = HEALTH_STARTING };

	assert_int_equal(health_due_at(&h), 0);
	health_check_started(&h);
	assert_int_equal(health_due_at(&h), -1);
	health_check_ended(&h, passed, NOW);
	return h;
}

static void
without_a_command_no_failure_waits(void **state)
{
	struct health h = { 0 };

	(void)state;
	assert_int_equal(health_job_failed(&h), h.answered);
	assert_int_equal(health_due_at(&h), -1);
}

static void
a_pass_answers_for_the_failures_before_its_start(void **state)
{
	struct health h = checked(true);
	uint64_t early, late;

	(void)state;
	assert_int_equal(health_due_at(&h), -1);
	health_job_failed(&h);
	early = health_job_failed(&h);
	health_check_started(&h);
	late = health_job_failed(&h);
	assert_int_equal(health_due_at(&h), -1);
	assert_int_equal(health_unanswered(&h), 3);
	health_check_ended(&h, true, NOW);
	assert_true(early <= h.answered && late > h.answered);
	assert_int_equal(health_due_at(&h), 0);
	health_check_started(&h);
	health_check_ended(&h, true, NOW);
	assert_int_equal(health_due_at(&h), -1);
}

static void
a_failure_answers_for_all_until_a_check_passes(void **state)
{
	struct health h = checked(true);

	(void)state;
	health_job_failed(&h);
	for (int64_t now = NOW + 1; now < NOW + 9000; now += HEALTH_INTERVAL_MS) {
		health_check_started(&h);
		health_job_failed(&h);
		health_check_ended(&h, false, now);
		health_job_failed(&h);
		assert_int_equal(h.state, HEALTH_FAILING);
		assert_int_equal(h.changed_at, NOW + 1);
		assert_int_equal(health_unanswered(&h), 0);
		assert_int_equal(health_due_at(&h), now + 2000);
	}
	health_check_started(&h);
	health_check_ended(&h, true, NOW + 11000);
	assert_int_equal(h.state, HEALTH_PASSING);
	assert_int_equal(health_due_at(&h), -1);
}

static void
only_the_first_prompt_job_of_each_slot_follows_a_check_directly(void **state)
{
	struct health h = checked(true);

	(void)state;
	assert_true(health_job_started(&h, 3, 1));
	assert_true(health_job_started(&h, 3, NOW + HEALTH_DIRECT_MS));
	assert_false(health_job_started(&h, 3, NOW + HEALTH_DIRECT_MS + 1));
	assert_false(health_job_started(&h, 3, NOW));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(without_a_command_no_failure_waits),
		cmocka_unit_test(a_pass_answers_for_the_failures_before_its_start),
		cmocka_unit_test(a_failure_answers_for_all_until_a_check_passes),
		cmocka_unit_test(only_the_first_prompt_job_of_each_slot_follows_a_check_directly),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
