/* SPDX-License-Identifier: MIT */
/* What becomes of a trial subscription that has had no delivery. */
#include "consumer/trial.h"
#include "peer.h"

static const struct row {
	const char		*name;
	struct trial_facts	 facts;
	struct trial_step	 step;
} rows[] = {
	{ "a backlog is counted again", { .ready = 5 }, { TRIAL_RECOUNT, 0 } },
	{ "a backlog is counted only twice", { .ready = 5, .recounted = true }, { TRIAL_WAIT, 0 } },
	{ "an empty queue is counted once", { .ready = 0 }, { TRIAL_WAIT, 0 } },
	{ "the wait is longer without a count", { .ready = -1 }, { TRIAL_WAIT, 1000 } },
	{ "a recovery waits for a delivery too", { .recovers = true }, { TRIAL_WAIT, 0 } },
	{ "a backlog shows a single active consumer", { .expired = true, .ready = 5 }, { TRIAL_GIVE_UP, 0 } },
	{ "an empty queue proves nothing", { .expired = true }, { TRIAL_POSTPONE, 250 } },
	{ "the pause is longer without a count", { .expired = true, .ready = -1 }, { TRIAL_POSTPONE, 15000 } },
	{ "a recovery takes over", { .expired = true, .ready = 5, .recovers = true }, { TRIAL_TAKE_OVER, 0 } },
	{ "a recovery needs no count", { .expired = true, .ready = -1, .recovers = true }, { TRIAL_TAKE_OVER, 0 } },
	{ "a standby must not overtake an unsettled message",
	    { .expired = true, .ready = 5, .recovers = true, .unsettled = 1 }, { TRIAL_GIVE_UP, 0 } },
};

static void
steps_follow_the_table(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		struct trial_step step = trial_decide(&r->facts);

		if (step.action != r->step.action || step.ms != r->step.ms)
			fail_msg("%s: action %d, %d ms", r->name, (int)step.action, (int)step.ms);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(steps_follow_the_table),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
