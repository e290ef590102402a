/* SPDX-License-Identifier: MIT */
/* See hangup.h. */
#include "tool/tool.h"
#include "worker/hangup.h"
#include "worker/job/exit_map.h"

enum { MAX_FAILURES = 3 };

/* RPC requests are left out, as their callers get every status. */
static bool
applies(const struct hangup *h, const struct outputs *outputs, const struct task *t)
{
	return !h->is_harmless && t->reply == NULL && outputs_inherits_closed_terminal(outputs, &t->job.output);
}

/* False if the job's status states a verdict, if the worker has ended the job, or if no command has run. */
static bool
may_be_write_error(struct result result)
{
	enum exit_action action = exit_map_action(result);

	if (action == ACTION_ACK || action == ACTION_DEAD || action == ACTION_LATER || result.kind == RESULT_REFUSED)
		return false;
	return result.reason == REASON_NONE || result.reason == REASON_NO_ANSWER;
}

void
hangup_job_starts(const struct hangup *h, const struct outputs *outputs, struct task *t)
{
	t->job.after_hangup = applies(h, outputs, t);
}

void
hangup_job_ended(struct hangup *h, const struct outputs *outputs, struct task *t)
{
	struct result *result = &t->job.result;

	if (result->code == 0 && result->reason == REASON_NONE) {
		h->is_harmless |= t->job.after_hangup;
	} else if (may_be_write_error(*result) && applies(h, outputs, t)) {
		result->closed_terminal = true;
		if (h->failures++ == 0)
			tool_warn("warning: the terminal was closed, which may be why jobs fail; until one succeeds "
			    "without it, a failure uses no attempt");
	}
}

bool
hangup_blocks_jobs(const struct hangup *h)
{
	return !h->is_harmless && h->failures >= MAX_FAILURES;
}
