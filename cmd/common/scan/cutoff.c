/* SPDX-License-Identifier: MIT */
/* See cutoff.h. */
#include <sys/param.h>

#include "scan/cutoff.h"

enum { BUDGET_SLACK = 1000 };	/* extra deliveries allowed, so that a burst does not end the scan of a short queue */

void
cutoff_init(struct cutoff *c, bool peeks)
{
	*c = (struct cutoff){ .length = -1, .peeks = peeks, .remaining = INT64_MAX, .budget = INT64_MAX,
	    .lowest_first = CUTOFF_PRIORITIES };
}

static int64_t
remaining_at(const struct cutoff *c, int priority)
{
	return c->remaining + c->overtakers[priority];
}

static bool
admit_first_delivery(struct cutoff *c, struct cutoff_delivery d)
{
	bool may_be_old = remaining_at(c, d.min_priority) > 0;

	c->remaining--;
	for (int priority = 0; priority < d.max_priority; priority++)
		c->overtakers[priority]++;
	c->budget -= !d.own_copy;
	c->saw_arrival = c->saw_arrival || !may_be_old;
	c->complete = remaining_at(c, 0) <= 0;
	return may_be_old;
}

bool
cutoff_delivered(struct cutoff *c, struct cutoff_delivery d)
{
	c->deliveries++;
	if (cutoff_reached(c)) {
		c->budget = -1;
		return false;
	}
	if (!d.redelivered)
		c->lowest_first = MIN(c->lowest_first, d.min_priority);
	if (c->length < 0)
		return true;
	if (!d.redelivered)
		return admit_first_delivery(c, d);
	if (!c->peeks && !c->shared && d.max_priority < c->lowest_first)
		c->remaining--;
	return true;
}

void
cutoff_counted(struct cutoff *c, struct cutoff_count count)
{
	int64_t bound = count.ready + count.owed, remaining = MIN(c->remaining, bound), growth;

	if (c->budget < 0)
		return;
	if (c->length < 0)
		c->length = c->deliveries + count.ready;
	growth = c->deliveries + count.ready - c->length;
	c->shared = c->shared || count.shared || count.owed > 0 || (count.classic && growth < 0);
	for (int priority = 0; priority < CUTOFF_PRIORITIES; priority++)
		c->overtakers[priority] = MIN(remaining_at(c, priority), bound) - remaining;
	c->remaining = remaining;
	c->budget = MIN(c->budget, 2 * bound + BUDGET_SLACK);
	c->complete = c->complete || bound == 0;
}

void
cutoff_give_up(struct cutoff *c)
{
	c->budget = MIN(c->budget, 0);
}

bool
cutoff_reached(const struct cutoff *c)
{
	return c->complete || c->budget <= 0;
}

/* Returns how many deliveries have come beyond the queue's expected end; negative before that end. */
static int64_t
overrun(const struct cutoff *c)
{
	return c->length < 0 ? -1 : MAX(c->deliveries - c->length, -c->remaining);
}

bool
cutoff_needs_count(const struct cutoff *c)
{
	return overrun(c) > 0;
}

/*
 * The prefetch stops at the queue's expected end.  Beyond it, it grows as 1, 4, 16, ..., so that few newly published
 * messages are fetched and requeued.
 */
uint64_t
cutoff_page_limit(const struct cutoff *c)
{
	int64_t wanted = MAX(c->remaining, 1 + 3 * overrun(c));

	return cutoff_reached(c) ? 0 : (uint64_t)MIN(wanted, c->budget);
}
