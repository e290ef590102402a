/* SPDX-License-Identifier: MIT */
/* Which sequences of failures, successes and refused outputs make --halt-after stop the worker. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/outcome/halt.h"

static struct schedule	schedule;
static struct halt	halt;

static int
set_up(void **state)
{
	(void)state;
	halt = (struct halt){ 0 };
	schedule = (struct schedule){ 0 };
	return schedule_open(&schedule, 1) ? 0 : -1;
}

static int
tear_down(void **state)
{
	(void)state;
	schedule_close(&schedule);
	return 0;
}

static void
halt_after_counts_redeliveries_but_no_message_twice(void **state)
{
	struct task t = { .attempt = 1, .failed_at = 1, .message = 1 };

	(void)state;
	policy_options.halt_after = 2;
	assert_false(halt_failed(&halt, &schedule, &t));
	assert_false(halt_failed(&halt, &schedule, &t));
	t.message = 2;
	assert_true(halt_failed(&halt, &schedule, &t));
}

/* Returns the task of a job that has just ended. */
static struct task *
add_ended_job(uint64_t message, unsigned attempt)
{
	struct task *t = task_new(&(struct rmq_delivery){ 0 });

	assert_non_null(t);
	t->attempt = attempt;
	t->message = message;
	assert_true(schedule_add(&schedule, t, 0));
	schedule_move(&schedule, t, TASK_RUNNING);
	schedule_move(&schedule, t, TASK_WRITING);
	return t;
}

static void
forward_output(struct task *t)
{
	halt_succeeded(&halt, t);
	schedule_move(&schedule, t, TASK_FORWARDING);
}

static bool
failure_halts(struct task *t)
{
	bool halts;

	if (t->state == TASK_FORWARDING)
		halt_revoke_success(&halt, &schedule, t);
	halts = halt_failed(&halt, &schedule, t);
	schedule_remove(&schedule, t);
	return halts;
}

enum { JOBS = 5, MAX_LAG = 5 };

static const struct job_kind {
	bool	 fails, forwards;
	size_t	 lag;	/* how many more jobs end before its result is known */
} kinds[] = {
	{ true, false, 0 }, { true, true, 0 }, { true, true, 2 }, { true, true, MAX_LAG },
	{ false, true, 0 }, { false, true, 2 }, { false, true, MAX_LAG },
};

enum { KINDS = sizeof kinds / sizeof kinds[0] };

static bool
jobs_halt(const struct job_kind jobs[JOBS])
{
	struct task *tasks[JOBS];

	for (size_t step = 0; step < JOBS + MAX_LAG; step++) {
		if (step < JOBS) {
			tasks[step] = add_ended_job(step + 1, 1);
			if (jobs[step].forwards)
				forward_output(tasks[step]);
		}
		for (size_t i = 0; i <= step && i < JOBS; i++) {
			if (i + jobs[i].lag != step)
				continue;
			if (!jobs[i].fails)
				schedule_remove(&schedule, tasks[i]);
			else if (failure_halts(tasks[i]))
				return true;
		}
	}
	return false;
}

/* The digits of `sequence', in base KINDS, select the jobs. */
static void
check_halt(unsigned sequence)
{
	struct job_kind jobs[JOBS];
	unsigned in_a_row = 0;
	bool must_halt = false;

	for (unsigned i = 0, digits = sequence; i < JOBS; i++, digits /= KINDS) {
		jobs[i] = kinds[digits % KINDS];
		in_a_row = jobs[i].fails ? in_a_row + 1 : 0;
		must_halt |= in_a_row == policy_options.halt_after;
	}
	tear_down(NULL);
	assert_int_equal(set_up(NULL), 0);
	if (jobs_halt(jobs) != must_halt)
		fail_msg("sequence %u: %s", sequence, must_halt ? "no halt" : "a needless halt");
}

static void
halt_after_does_not_depend_on_when_outputs_are_refused(void **state)
{
	unsigned sequences = 1;

	(void)state;
	policy_options.halt_after = 3;
	for (size_t i = 0; i < JOBS; i++)
		sequences *= KINDS;
	for (unsigned sequence = 0; sequence < sequences; sequence++)
		check_halt(sequence);
}

static void
a_refused_retry_does_not_count_for_halt_after_but_joins_two_runs(void **state)
{
	struct task *retry;

	(void)state;
	policy_options.halt_after = 2;
	assert_false(failure_halts(add_ended_job(1, 1)));
	forward_output(retry = add_ended_job(1, 2));
	assert_false(failure_halts(retry));
	forward_output(retry = add_ended_job(1, 3));
	assert_false(failure_halts(add_ended_job(2, 1)));
	assert_true(failure_halts(retry));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(halt_after_counts_redeliveries_but_no_message_twice,
		    set_up, tear_down),
		cmocka_unit_test_setup_teardown(halt_after_does_not_depend_on_when_outputs_are_refused,
		    set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_refused_retry_does_not_count_for_halt_after_but_joins_two_runs,
		    set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
