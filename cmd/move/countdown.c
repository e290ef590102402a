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
	m->countdown.state = COUNTDOWN_OFF;
	m->countdown.deadline = -1;
	m->delivered = rmq_now();
}

/* A move that is stopping does not reach the end of the queue, so later arrivals cannot affect its status. */
static void
end_delay(struct mover *m)
{
	if (scan_stopping(&m->scan)) {
		release(m);
		return;
	}
	m->countdown = (struct countdown){ COUNTDOWN_RECOUNTING, -1 };
	move_count(m);
}

static void
start_wait(struct mover *m)
{
	tool_warn("warning: all %" PRIu64 " messages examined so far in queue '%s' are selected; discarding starts in "
	    "%d seconds; to keep them, press Ctrl-C", m->ledger.totals.selected, m->plan->source, WAIT_MS / 1000);
	m->countdown = (struct countdown){ COUNTDOWN_WAITING, rmq_now() + WAIT_MS };
	browse_bound(m->scan.browse);	/* a run with only a judge would also delete what arrives meanwhile */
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
	else if (t->selected >= MIN_SAMPLE && is_sample_complete(m))
		start_wait(m);
	else if (t->selected > 0 && is_sample_complete(m))
		end_delay(m);
}

void
countdown_update(struct mover *m)
{
	switch (m->countdown.state) {
	case COUNTDOWN_OFF:
		break;
	case COUNTDOWN_SAMPLING:
		sample(m);
		break;
	case COUNTDOWN_WAITING:
		if (rmq_now() >= m->countdown.deadline)
			end_delay(m);
		break;
	case COUNTDOWN_RECOUNTING:
		if (m->empty.waiting == 0 || scan_stopping(&m->scan))
			release(m);
		break;
	}
}

void
countdown_answered(struct mover *m, const struct rmq_event *count)
{
	int64_t at_start = browse_progress(m->scan.browse, 0).length;
	int64_t so_far = (int64_t)m->received + count->messages;

	if (m->countdown.state == COUNTDOWN_RECOUNTING && at_start >= 0 && so_far > at_start)
		m->countdown.arrivals = (uint64_t)(so_far - at_start);
}

/* The scan begins anew, and examines the earlier arrivals too. */
void
countdown_lost(struct mover *m)
{
	m->countdown.arrivals = 0;
}

void
countdown_cancel(struct mover *m)
{
	if (m->countdown.state == COUNTDOWN_OFF)
		return;
	move_ledger_deselect(&m->ledger);
	release(m);
}
