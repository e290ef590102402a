/* SPDX-License-Identifier: MIT */
/* See skipped.h. */
#include "tool/tool.h"
#include "worker/outcome/skipped.h"

enum { MAX_NAMED = 3, QUIET_MS = 1000 };

void
skipped_report(struct skipped *s, const struct task *t, bool recorded, bool redelivered)
{
	if (redelivered) {
		s->last_at = rmq_now();
		if (++s->count > MAX_NAMED)
			return;
	}
	tool_warn("%s %s; acknowledged without running it", task_called(t),
	    recorded ? "is recorded as done (--once)" : "was redelivered after its job ended");
}

void
skipped_flush(struct skipped *s)
{
	size_t more = s->count > MAX_NAMED ? s->count - MAX_NAMED : 0;

	if (more > 0)
		tool_warn("%zu more message%s redelivered after the job had ended; acknowledged without a run", more,
		    more == 1 ? " was" : "s were");
	s->count = 0;
}

int64_t
skipped_deadline(const struct skipped *s)
{
	return s->count > 0 ? s->last_at + QUIET_MS : -1;
}

void
skipped_run(struct skipped *s, int64_t now)
{
	if (s->count > 0 && now >= skipped_deadline(s))
		skipped_flush(s);
}
