/* SPDX-License-Identifier: MIT */
/* Which tasks form a batch, and when it starts. */
#include "worker/schedule/schedule.h"

struct task *
schedule_batch(const struct schedule *s, size_t size, int64_t wait_ms, int64_t now, int64_t *when)
{
	struct task *best = NULL;

	*when = -1;
	for (const struct schedule_lane *lane = s->lanes; lane < s->lanes + s->nlanes; lane++) {
		struct task *t = sorted_first(&lane->ready);
		int64_t start = now;

		if (t == NULL)
			continue;
		if (!t->alone && lane->counts[TASK_WAITING] < size && t->latest.since + wait_ms > now)
			start = t->latest.since + wait_ms;
		if (best == NULL || start < *when || (start == *when && t->place.sequence < best->place.sequence)) {
			best = t;
			*when = start;
		}
	}
	return best;
}

struct task *
schedule_batch_candidate(struct task *t)
{
	do
		t = sorted_next(t);
	while (t != NULL && t->alone);
	return t;
}

void
schedule_join(struct schedule *s, struct task *last, struct task *t)
{
	last->joined = t;
	schedule_move(s, t, TASK_JOINED);
}

struct task *
schedule_unjoin(struct task *t)
{
	struct task *rest = t->joined;

	t->joined = NULL;
	return rest;
}
