/* SPDX-License-Identifier: MIT */
/* How a sender ends, for each kind of run. */
#include <signal.h>

#include "peer.h"
#include "publish/verdict.h"

static const struct send_plan plain = { 0 }, skip = { .skip = true }, spool = { .spool = "dir" };

#define TERM		.interrupt = { SIGTERM }
#define UNSENT		.totals = { .unsent = 1, .attempted = 1 }, .read_all = true
#define IN_DOUBT	.totals = { .in_doubt = 1, .attempted = 1 }, .read_all = true
#define FAILED(bad, returns, nacks) .skipped_status = 65, .totals = { .refused = (bad), .unroutable = (returns), \
	.nacked = (nacks), .failed = (bad) + (returns) + (nacks), .attempted = 9 }

static const struct row {
	int		 status;
	enum send_cause	 cause;
	struct verdict_facts facts;
	bool		 spool;
} rows[] = {
	{ 0,   CAUSE_NONE,       { { &plain } } },
	{ 0,   CAUSE_NONE,       { { &plain }, .totals.returned = 1 } },
	{ 65,  CAUSE_RUN,        { { &plain }, .run_status = 65, .session = RMQ_DENIED } },
	{ 69,  CAUSE_SESSION,    { { &plain }, UNSENT, .session = RMQ_UNAVAILABLE, .checkpoint_failed = true } },
	{ 75,  CAUSE_SESSION,    { { &plain }, IN_DOUBT, .session = RMQ_UNAVAILABLE } },
	{ 74,  CAUSE_CHECKPOINT, { { &skip }, FAILED(1, 0, 0), .checkpoint_failed = true } },
	{ 74,  CAUSE_STDOUT,     { { &plain }, .stdout_failed = true, .report_failed = true } },
	{ 73,  CAUSE_REPORT,     { { &plain }, .report_failed = true } },
	{ 1,   CAUSE_MISSED,     { { &plain }, .missed = true } },
	{ 73,  CAUSE_REPORT,     { { &plain }, .missed = true, .report_failed = true } },
	{ 67,  CAUSE_RETURNED,   { { &plain }, FAILED(0, 1, 0), .missed = true } },
	{ 143, CAUSE_NONE,       { { &plain, TERM }, .missed = true } },

	{ 67,  CAUSE_RETURNED,   { { &plain }, FAILED(0, 1, 1) } },
	{ 67,  CAUSE_SKIPPED,    { { &skip }, FAILED(0, 1, 1) } },
	{ 65,  CAUSE_SKIPPED,    { { &skip }, FAILED(1, 1, 1) } },
	{ 67,  CAUSE_RETURNED,   { { &skip }, FAILED(0, 2, 0) } },
	{ 75,  CAUSE_NACKED,     { { &skip }, FAILED(0, 0, 1) } },

	{ 0,   CAUSE_NONE,       { { &plain, TERM }, .read_all = true } },
	{ 143, CAUSE_NONE,       { { &plain, TERM } } },
	{ 143, CAUSE_NONE,       { { &plain, TERM }, IN_DOUBT } },
	{ 143, CAUSE_NONE,       { { &plain, SEND_ABANDONED, TERM }, UNSENT, .session = RMQ_UNAVAILABLE } },
	{ 67,  CAUSE_RETURNED,   { { &plain, TERM }, FAILED(0, 1, 0) } },
	{ 143, CAUSE_RETURNED,   { { &skip, TERM }, FAILED(0, 1, 0) } },
	{ 143, CAUSE_SKIPPED,    { { &skip, TERM }, FAILED(1, 0, 0) } },
	{ 74,  CAUSE_CHECKPOINT, { { &skip, TERM }, .checkpoint_failed = true } },
	{ 73,  CAUSE_REPORT,     { { &plain, TERM }, .report_failed = true } },

	{ 0,   CAUSE_SESSION,    { { &spool }, UNSENT, .session = RMQ_NO_HOST }, true },
	{ 0,   CAUSE_SESSION,    { { &spool }, UNSENT, .session = RMQ_PROTOCOL }, true },
	{ 0,   CAUSE_RUN,        { { &spool }, IN_DOUBT, .run_status = 75 }, true },
	{ 69,  CAUSE_RUN,        { { &spool }, UNSENT, .run_status = 69, .spool_failed = true }, true },
	{ 73,  CAUSE_RUN,        { { &spool }, UNSENT, .run_status = 69, .report_failed = true }, true },
	{ 75,  CAUSE_RUN,        { { &spool }, .run_status = 75 } },
	{ 77,  CAUSE_SESSION,    { { &spool }, UNSENT, .session = RMQ_DENIED } },
	{ 143, CAUSE_NONE,       { { &spool, TERM }, UNSENT } },
	{ 0,   CAUSE_SIGNAL,     { { &spool, TERM, .spools_at_signal = true }, UNSENT }, true },
	{ 0,   CAUSE_NONE,       { { &spool, TERM, .spools_at_signal = true }, .read_all = true } },
};

static void
each_run_has_its_verdict(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct send_verdict v = verdict_decide(&r->facts);

		if (v.status != r->status || v.cause != r->cause || v.spool != r->spool ||
		    v.signal != (r->status == 143 ? SIGTERM : 0) || v.delivered != (r->status == 0 && !r->spool) ||
		    (v.error_status == 0) != (r->cause == CAUSE_NONE))
			fail_msg("row %td: status %d, cause %d", r - rows, v.status, v.cause);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_run_has_its_verdict) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
