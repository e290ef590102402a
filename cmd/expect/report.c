/* SPDX-License-Identifier: MIT */
/* What is said of a test that has not passed. */

#include <inttypes.h>
#include <stdio.h>

#include "broker/connect.h"
#include "broker/status.h"
#include "expect/watch.h"
#include "process/job.h"
#include "tool/tool.h"

static void
report_command(struct watch *w)
{
	char end[128];

	job_describe(w->command.status, end, sizeof end);
	result_fail(&w->result, EX_FEWER, "command failed with %s", end);
}

static void
report_missing(struct watch *w)
{
	double secs = (double)w->what->within / 1000;
	char wanted[64] = "the message", fit[32] = "none";

	if (w->what->count > 1)
		snprintf(wanted, sizeof wanted, "%" PRId64 " messages", w->what->count);
	if (w->fit > 0)
		snprintf(fit, sizeof fit, "%" PRIu64, w->fit);
	if (w->came == 0)
		result_fail(&w->result, EX_FEWER, "cannot find %s: nothing came within %g s", wanted, secs);
	else
		result_fail(&w->result, EX_FEWER, "cannot find %s: %" PRIu64 " came within %g s, %s as expected%s",
		    wanted, w->came, secs, fit,
		    w->fit == w->came ? "" : w->fit > 0 ? "; the nearest other one:" : "; the nearest one:");
}

static void
report_messages(struct watch *w)
{
	FILE *to;

	if (w->what->count > 0)
		report_missing(w);
	else
		result_fail(&w->result, EX_FEWER, "a message came that should not:");
	if (w->came > 0 && w->nearest.features == NULL)
		return;
	to = result_open(&w->result);
	sighting_print(&w->nearest, w->traits, to);
	fclose(to);
}

static void
report_deaf(struct watch *w)
{
	const struct rmq_error *error = rmq_error(w->mq);

	if (!w->link.was_up)
		result_fail(&w->result, status_of(error->status), "%s", error->text);
	else
		result_fail(&w->result, EX_TEMPFAIL, "cannot tell what came: %s",
		    rmq_failed(w->mq) ? error->text : w->link.lost);
}

static void
report_judge(struct watch *w)
{
	result_fail(&w->result, EX_FEWER, "the judge still runs after %g s: it had decided on %" PRIu64
	    " messages before", (double)w->what->within / 1000, w->judge.decided);
}

void
watch_report(struct watch *w)
{
	bool sure = watch_is_sure(w);

	if (w->result.why != NULL)
		return;
	if (w->command.status != 0)
		report_command(w);
	else if (!sure && watch_is_deaf(w))
		report_deaf(w);
	else if (!sure && judge_is_busy(&w->judge))
		report_judge(w);
	else if (sure == (w->what->count == 0))
		report_messages(w);
	else if (w->command.pid != 0)
		result_fail(&w->result, EX_FEWER, "the command still runs after %g s: it is ended",
		    (double)w->what->within / 1000);
	else if (connect_verbose)
		tool_warn("%" PRIu64 " of %" PRIu64 " messages fit", w->fit, w->came);
}
