/* SPDX-License-Identifier: MIT */
/* See countdown.h. */
#include <inttypes.h>

#include "loop/loop.h"
#include "move/mover.h"
#include "tool/tool.h"

enum { SAMPLE_MS = 2000, WAIT_MS = 5000, MIN_SAMPLE = 3, MAX_SAMPLE = 100 };

void
countdown_start(struct mover *m)
{
	const struct move_plan *p = m->plan;
	bool destroys = p->discard && p->file == NULL && !p->dry_run;
	bool applies = destroys && plan_selects(p) && tool_has_terminal();

	m->countdown = (struct countdown){ applies ? COUNTDOWN_SAMPLING : COUNTDOWN_OFF, -1 };
}

/* Time without acks is no sign of a stalled source. */
static void
release(struct mover *m)
{
	m->countdown = (struct countdown){ COUNTDOWN_OFF, -1 };
	m->delivered = rmq_now();
}

static void
start_wait(struct mover *m)
{
	tool_warn("warning: all %" PRIu64 " messages examined so far in queue '%s' are selected; discarding starts in "
	    "%d seconds; to keep them, press Ctrl-C", m->ledger.totals.selected, m->plan->source, WAIT_MS / 1000);
	m->countdown = (struct countdown){ COUNTDOWN_WAITING, rmq_now() + WAIT_MS };
	if (m->end_at >= 0)
		m->end_at += WAIT_MS;
}

/* Once the prefetch is used up, no further message can come. */
static bool
is_sample_complete(const struct mover *m)
{
	int64_t n = (int64_t)m->ledger.totals.selected;

	return n == MAX_SAMPLE || n == m->plan->count || n == m->scan.config.prefetch ||
	    rmq_now() >= m->countdown.deadline;
}

/* A lost connection resets the ledger's totals, and thereby the sample. */
static void
sample(struct mover *m)
{
	const struct move_totals *t = &m->ledger.totals;

	if (t->selected == 0)
		m->countdown.deadline = -1;
	else if (m->countdown.deadline < 0)
		m->countdown.deadline = loop_earlier(rmq_now() + SAMPLE_MS, m->end_at);
	if (t->stayed[STAY_UNMATCHED] > 0 || scan_stopping(&m->scan) || move_is_late(m))
		release(m);
	else if (t->selected > 0 && is_sample_complete(m))
		(t->selected >= MIN_SAMPLE ? start_wait : release)(m);
}

void
countdown_update(struct mover *m)
{
	if (m->countdown.state == COUNTDOWN_SAMPLING)
		sample(m);
	else if (m->countdown.state == COUNTDOWN_WAITING && rmq_now() >= m->countdown.deadline)
		release(m);
}

void
countdown_cancel(struct mover *m)
{
	if (m->countdown.state == COUNTDOWN_OFF)
		return;
	move_ledger_deselect(&m->ledger);
	release(m);
}
