/* SPDX-License-Identifier: MIT */
/* See skipped.h. */
#include "loop/loop.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/outcome/skipped.h"

enum { MAX_NAMED = 3, REDELIVERED_GAP_MS = 1000, RECORDED_GAP_MS = 60 * 1000 };

void
skipped_report(struct skipped *s, const struct task *t, bool recorded)
{
	struct skipped_series *series = recorded ? &s->recorded : &s->redelivered;

	series->count++;
	series->ends_at = rmq_now() + (recorded ? RECORDED_GAP_MS : REDELIVERED_GAP_MS);
	if (recorded ? s->verbose : series->count <= MAX_NAMED)
		tool_warn("%s %s; acknowledged without running it", task_called(t),
		    recorded ? "is recorded as done (--once)" : "was redelivered after its job ended");
}

static void
end_redelivered(struct skipped_series *series)
{
	size_t more = series->count > MAX_NAMED ? series->count - MAX_NAMED : 0;

	if (more > 0)
		tool_warn("%zu more message%s redelivered after the job had ended; acknowledged without a run", more,
		    more == 1 ? " was" : "s were");
	series->count = 0;
}

static void
end_recorded(struct skipped_series *series)
{
	if (series->count > 0)
		tool_warn("skipped %zu message%s that --once has recorded as done", series->count,
		    plural(series->count));
	series->count = 0;
}

void
skipped_flush(struct skipped *s)
{
	end_redelivered(&s->redelivered);
	end_recorded(&s->recorded);
}

int64_t
skipped_deadline(const struct skipped *s)
{
	return loop_earlier(s->redelivered.count > 0 ? s->redelivered.ends_at : -1,
	    s->recorded.count > 0 ? s->recorded.ends_at : -1);
}

void
skipped_run(struct skipped *s, int64_t now)
{
	if (now >= s->redelivered.ends_at)
		end_redelivered(&s->redelivered);
	if (now >= s->recorded.ends_at)
		end_recorded(&s->recorded);
}
