/* SPDX-License-Identifier: MIT */
/* When a worker looks whether a command turned out to be long: a time that is over wakes it again and again. */

#include "peer.h"
#include "worker/worker.h"

/* A command runs, after short ones. */
static void
begin(struct worker *w, struct peer *p)
{
	struct task *t = task_new(&(struct rmq_delivery){ .tag = 1 });

	peer_open(p, &(struct rmq_config){ 0 });
	*w = (struct worker){ .mq = p->mq, .jobs = 1, .hold = 10, .pace = { .ahead = 9, .last = 1000 } };
	assert_true(schedule_open(&w->schedule, 1));
	assert_true(schedule_add(&w->schedule, t, 0));
	schedule_move(&w->schedule, t, TASK_RUNNING);
}

static void
what_was_taken_ahead_has_a_time(void **state)
{
	struct worker w;
	struct peer p;

	(void)state;
	begin(&w, &p);
	assert_in_range(hold_time(&w), 1001, 2000);
	w.pace.ahead = w.hold = 0;
	assert_int_equal(hold_time(&w), -1);
	schedule_close(&w.schedule);
	peer_close(&p);
}

static void
a_fixed_prefetch_has_none(void **state)
{
	struct worker w;
	struct peer p;

	(void)state;
	begin(&w, &p);
	w.hold_fixed = true;
	assert_int_equal(hold_time(&w), -1);
	schedule_close(&w.schedule);
	peer_close(&p);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_was_taken_ahead_has_a_time),
		cmocka_unit_test(a_fixed_prefetch_has_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
