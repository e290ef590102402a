/* SPDX-License-Identifier: MIT */
/* See drain.h. */
#include <sys/param.h>

#include "consumer/drain.h"

enum { PATIENCE_MS = 1000 };	/* the longer wait if a delivery is certain */

struct drain
drain_begin(int64_t credit, int64_t now)
{
	return (struct drain){ .credit = credit, .ready = -1, .since = now };
}

void
drain_expect(struct drain *d, int64_t until, bool goes_on)
{
	d->until = d->earliest = until + (goes_on ? PATIENCE_MS / 2 : 0);
}

void
drain_asked(struct drain *d, int64_t now)
{
	d->asking = true;
	d->asked_at = now;
}

/* A slow broker gets as long again to deliver.  A queue that keeps reporting messages does not prolong the wait. */
void
drain_answered(struct drain *d, const struct drain_answer *a)
{
	int64_t arrived_by = a->now + a->in_flight_ms, took = MIN(a->now - d->asked_at, PATIENCE_MS);

	if (a->ready == 0 && !a->requeued)
		d->until = arrived_by + took;
	else if (a->ready <= 0)
		d->until = MAX(d->earliest, arrived_by + took);
	else if (d->ready <= 0)
		d->until = MAX(d->earliest, arrived_by + PATIENCE_MS);
	d->asking = false;
	d->answered_at = a->now;
	d->ready = a->ready;
	d->doubted = a->requeued;
	d->awaited = MAX(d->awaited, a->ready);
}

void
drain_delivered(struct drain *d)
{
	d->credit--;
	if (d->awaited > 0)
		d->awaited--;
}

/* True if all messages of a positive count have arrived since. */
static bool
is_outdated(const struct drain *d)
{
	return d->ready > 0 && d->awaited == 0;
}

int64_t
drain_end(const struct drain *d, bool needs_count, bool backlog)
{
	if (d->credit <= 0 && !needs_count)
		return 0;
	if (d->asking && !backlog)
		return INT64_MAX;
	if (d->asking)
		return MAX(d->until, needs_count ? d->asked_at + DRAIN_IN_FLIGHT_MS : 0);
	if (d->credit <= 0 && !is_outdated(d))
		return 0;
	if (d->ready == 0 && (needs_count || (d->awaited == 0 && !d->doubted)))
		return 0;
	return d->until;
}

int64_t
drain_recount_at(const struct drain *d)
{
	if (d->asking || d->ready <= 0)
		return INT64_MAX;
	return is_outdated(d) ? 0 : d->answered_at + MIN(d->answered_at - d->since, DRAIN_IN_FLIGHT_MS) + 1;
}
