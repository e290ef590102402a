/* SPDX-License-Identifier: MIT */
/* Each reset clears its own part of a task as a whole, and nothing of the other parts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "worker/job/tasks.h"

enum { BATCH = 3 };

static struct task *
used_task(struct task *joined)
{
	struct task *t = task_new(&(struct rmq_delivery){ .tag = 1 });

	assert_non_null(t);
	t->joined = joined;
	t->attempt = 2;
	t->job = (struct task_job){ .started = 5, .result = { .kind = RESULT_EXITED, .code = 3 }, .split = true };
	assert_true(rmq_buffer_add(&t->job.output.text, "output", 6));
	t->failure = (struct task_failure){ .result = t->job.result, .said = strdup("error"), .reason = "exit",
	    .requested_ms = 7 };
	t->transfer = (struct task_transfer){ .delay = 30, .opened = 8, .sent_at = 9, .no_queue_since = 10 };
	return t;
}

static int
make_batch(void **state)
{
	*state = NULL;
	for (int i = 0; i < BATCH; i++)
		*state = used_task(*state);
	return 0;
}

static int
free_batch(void **state)
{
	for (struct task *t = *state, *rest; t != NULL; t = rest) {
		rest = t->joined;
		task_free(t);
	}
	return 0;
}

static void
a_start_clears_the_job_of_a_whole_batch_and_keeps_the_failure(void **state)
{
	task_reset_job(*state);
	for (const struct task *t = *state; t != NULL; t = t->joined) {
		assert_int_equal(t->job.started, 0);
		assert_int_equal(t->job.result.kind, RESULT_NONE);
		assert_int_equal(t->job.output.text.len, 0);
		assert_false(t->job.split);
		assert_int_equal(t->failure.result.code, 3);
		assert_string_equal(t->failure.said, "error");
		assert_int_equal(t->attempt, 2);
	}
}

static void
an_end_clears_the_failure_of_a_whole_batch_and_keeps_the_job(void **state)
{
	task_reset_failure(*state);
	for (const struct task *t = *state; t != NULL; t = t->joined) {
		assert_int_equal(t->failure.result.kind, RESULT_NONE);
		assert_int_equal(t->failure.requested_ms, 0);
		assert_null(t->failure.said);
		assert_null(t->failure.reason);
		assert_int_equal(t->job.started, 5);
	}
}

static void
a_new_copy_keeps_nothing_of_the_last_one(void **state)
{
	struct task *t = *state;

	task_reset_transfer(t, 60, true);
	assert_int_equal(t->transfer.delay, 60);
	assert_true(t->transfer.optional);
	assert_int_equal(t->transfer.opened, 0);
	assert_int_equal(t->transfer.sent_at, 0);
	assert_int_equal(t->transfer.no_queue_since, 0);
	assert_string_equal(t->failure.reason, "exit");
}

#define WITH_BATCH(test) cmocka_unit_test_setup_teardown(test, make_batch, free_batch)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_BATCH(a_start_clears_the_job_of_a_whole_batch_and_keeps_the_failure),
		WITH_BATCH(an_end_clears_the_failure_of_a_whole_batch_and_keeps_the_job),
		WITH_BATCH(a_new_copy_keeps_nothing_of_the_last_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
