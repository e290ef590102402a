/* SPDX-License-Identifier: MIT */
/* When --until-empty and --until-done stop waiting, in simulated time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "worker/control/finish.h"

enum { START = 1000, NEVER = 3600 * 1000 };

/* The facts stay as they are.  Each row says how long the worker waits, how that ends, and how often it says why. */
static const struct row {
	struct finish_facts facts;
	int64_t		 waited_ms;
	enum finish_verdict verdict;
	unsigned	 announcements;
	int64_t		 lost_until;
	bool		 had_delivered;
} rows[] = {
	{ { .empty = true }, 0, FINISH_DONE },
	{ { .empty = false, .has_ready = true }, NEVER, FINISH_WAIT },
	{ { .empty = true, .settles = true }, 1200, FINISH_DONE },
	{ { .empty = true, .retries = 1 }, NEVER, FINISH_WAIT },
	{ { .empty = true, .retries = 1, .terminal = true }, NEVER, FINISH_WAIT, 1 },
	{ { .empty = true, .settles = true, .retries_unknown = true }, NEVER, FINISH_WAIT, 1 },
	{ { .empty = true, .settles = true, .stranded = 1 }, NEVER, FINISH_WAIT, 1 },
	{ { .empty = true, .stranded = 1, .missing_retries = 1 }, 200000, FINISH_IN_DOUBT, 1 },
	{ { .empty = true, .hidden_until = START + 5000 }, 5000, FINISH_DONE },
	{ { .empty = true, .hidden_until = START + 5000, .terminal = true }, 5000, FINISH_DONE, 1 },
	{ { .empty = true, .hidden_until = START + 60000 }, 60000, FINISH_DONE, 1 },

	{ { .empty = true, .missing_requeues = 1 }, 5000, FINISH_UNDONE },
	{ { .empty = true, .missing_requeues = 1, .may_delay = true }, 200000, FINISH_UNDONE, 1 },
	{ { .empty = true, .missing_requeues = 1, .missing_retries = 1 }, 200000, FINISH_IN_DOUBT, 1 },
	{ { .empty = true, .missing_requeues = 1, .may_delay = true, .dead_lettered = 1 }, 1200, FINISH_UNDONE },
	{ { .empty = true, .missing_requeues = 2, .may_delay = true, .dead_lettered = 1 }, 200000, FINISH_UNDONE, 1 },
	{ { .empty = true, .requeue_pending = true }, 0, FINISH_DONE },
	{ { .empty = true, .may_be_fed = true }, 0, FINISH_TENTATIVE },
	{ { .empty = true, .may_be_fed = true, .settles = true }, 1200, FINISH_DONE },

	{ { .empty = true, .at_limit = true }, 0, FINISH_DONE },
	{ { .at_limit = true, .has_ready = true }, 0, FINISH_UNDONE },
	{ { .empty = true, .at_limit = true, .retries = 1 }, 0, FINISH_UNDONE },

	{ { .empty = true, .may_owe = true, .may_be_held = true }, 0, FINISH_DONE },
	{ { .empty = true, .may_owe = true, .may_be_held = true }, 150000, FINISH_DONE, 1, START + 150000, true },
	{ { .empty = true, .may_owe = true }, 0, FINISH_DONE, 0, START + 150000, true },
	{ { .empty = true, .may_be_held = true }, 0, FINISH_DONE, 0, START + 150000, true },
	{ { .empty = true, .may_be_held = true }, 150000, FINISH_DONE, 1, START + 150000, false },
	{ { .empty = true, .undelivered = true }, 0, FINISH_UNDONE },
	{ { .empty = true, .may_owe = true, .may_be_held = true, .undelivered = true }, 150000, FINISH_UNDONE, 1,
	    START + 150000, true },
};

static void
play(const struct row *row, enum finish_mode mode, struct row *result)
{
	struct finish finish = { .mode = mode };
	struct finish_facts f = row->facts;

	if (row->lost_until != 0)
		finish_lost(&finish, row->lost_until, row->had_delivered);
	for (*result = (struct row){ 0 }; result->waited_ms < NEVER; result->waited_ms += FINISH_ROUND_MS) {
		struct finish_decision d;

		f.quiet_ms = result->waited_ms;
		f.now = START + result->waited_ms;
		d = finish_decide(&finish, &f);
		result->announcements += d.announce;
		if ((result->verdict = d.verdict) != FINISH_WAIT)
			return;
		f.rounds = d.cause < CAUSE_JOBS ? f.rounds + 1 : 0;
	}
}

static void
until_done_waits_as_the_table_says(void **state)
{
	struct row result;

	(void)state;
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
		play(row, FINISH_WHEN_DONE, &result);
		if (result.waited_ms != row->waited_ms || result.verdict != row->verdict ||
		    result.announcements != row->announcements)
			fail_msg("row %d: verdict %d after %d ms and %u announcements", (int)(row - rows),
			    result.verdict, (int)result.waited_ms, result.announcements);
	}
}

static void
until_empty_needs_only_an_empty_queue(void **state)
{
	struct row result;

	(void)state;
	for (const struct row *row = rows; row < rows + sizeof rows / sizeof *rows; row++) {
		bool done = row->facts.empty && !row->facts.requeue_pending;

		play(row, FINISH_WHEN_EMPTY, &result);
		assert_int_equal(result.waited_ms, done ? 0 : NEVER);
		assert_int_equal(result.verdict, done ? FINISH_DONE : FINISH_WAIT);
		assert_int_equal(result.announcements, 0);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(until_done_waits_as_the_table_says),
		cmocka_unit_test(until_empty_needs_only_an_empty_queue),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
