/* SPDX-License-Identifier: MIT */
/* See hold.h. */
#include <inttypes.h>

#include "loop/loop.h"
#include "move/mover.h"
#include "tool/tool.h"

enum { SAMPLE_MS = 2000, WAIT_MS = 5000, MIN_SAMPLE = 3, MAX_SAMPLE = 100 };

void
hold_start(struct mover *m)
{
	const struct move_plan *p = m->plan;
	bool holds = p->discard && p->file == NULL && !p->dry_run && plan_selects(p) && tool_has_terminal();

	m->hold = (struct hold){ holds ? HOLD_SAMPLING : HOLD_OFF, -1 };
}

/* Time without acks is no sign of a stalled source. */
static void
release(struct mover *m)
{
	m->hold = (struct hold){ HOLD_OFF, -1 };
	m->delivered = rmq_now();
}

static void
start_wait(struct mover *m)
{
	tool_warn("warning: all %" PRIu64 " messages examined so far in queue '%s' are selected; discarding starts in "
	    "%d seconds; to keep them, press Ctrl-C", m->ledger.totals.selected, m->plan->source, WAIT_MS / 1000);
	m->hold = (struct hold){ HOLD_WAITING, rmq_now() + WAIT_MS };
	if (m->end_at >= 0)
		m->end_at += WAIT_MS;
}

/* Once the prefetch is used up, no further message can come. */
static bool
is_sample_complete(const struct mover *m)
{
	int64_t n = (int64_t)m->ledger.totals.selected;

	return n == MAX_SAMPLE || n == m->plan->count || n == m->scan.config.prefetch || rmq_now() >= m->hold.deadline;
}

/* A lost connection resets the ledger's totals, and thereby the sample. */
static void
sample(struct mover *m)
{
	const struct move_totals *t = &m->ledger.totals;

	if (t->selected == 0)
		m->hold.deadline = -1;
	else if (m->hold.deadline < 0)
		m->hold.deadline = loop_earlier(rmq_now() + SAMPLE_MS, m->end_at);
	if (t->stayed[STAY_UNMATCHED] > 0 || scan_stopping(&m->scan) || move_is_late(m))
		release(m);
	else if (t->selected > 0 && is_sample_complete(m))
		(t->selected >= MIN_SAMPLE ? start_wait : release)(m);
}

void
hold_update(struct mover *m)
{
	if (m->hold.state == HOLD_SAMPLING)
		sample(m);
	else if (m->hold.state == HOLD_WAITING && rmq_now() >= m->hold.deadline)
		release(m);
}

void
hold_cancel(struct mover *m)
{
	if (m->hold.state == HOLD_OFF)
		return;
	move_ledger_deselect(&m->ledger);
	release(m);
}
