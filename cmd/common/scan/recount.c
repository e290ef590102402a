/* SPDX-License-Identifier: MIT */
/* See scan/recount.h. */
#include <sys/param.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "scan/recount.h"

enum {
	WATCH_MS = 1000,
	REQUEUES_PER_MS = 20,	/* a slow broker's; the time for the held messages is added to WATCH_MS */
	MAX_PAUSE_SHIFT = 8,	/* the pauses between counts double from 2 to 256 ms */
	BUSY_MS = 125,		/* a queue that has not answered within 250 ms is reported as empty */
	MS_PER_JOB = 10		/* assumed of a consumer that has left messages waiting, and is not seen to take any */
};

static void
ask(struct recount *c, struct rmq *mq)
{
	c->cookie = rmq_look_at_queue(mq, c->queue);
	c->asked_at = rmq_now();
	c->due_at = 0;
}

static bool
take_answer(struct recount *c, const struct rmq_event *e)
{
	if (e->type != RMQ_ANSWERED || c->cookie == 0 || e->cookie != c->cookie)
		return false;
	c->cookie = 0;
	c->is_refused = e->count == RMQ_COUNT_NONE;
	return true;
}

bool
recount_before(struct recount *c, struct rmq *mq)
{
	if (c->first_at == 0 && c->cookie == 0)
		ask(c, mq);
	return c->first_at > 0;
}

/*
 * Arrivals are left out, because they can take a queue past its length limit while some of its messages are held, and
 * it then drops as many.  Even the scan's own first count comes after a delivery, but the declaration does not.
 */
bool
recount_event_before(struct recount *c, const struct rmq *mq, const struct rmq_event *e, int64_t length)
{
	uint64_t declared = rmq_declared_length(mq, c->queue);

	if (!take_answer(c, e))
		return false;
	c->before = e->messages + rmq_window(mq, c->consumer).unsettled;
	if (length >= 0)
		c->before = MIN(c->before, declared > 0 ? MIN((uint64_t)length, declared) : (uint64_t)length);
	c->unread = MIN(e->messages, c->before);
	c->others = e->others;
	c->had_backlog = declared > 0;
	c->first_at = rmq_now();
	return true;
}

void
recount_event_after(struct recount *c, const struct rmq *mq, const struct rmq_event *e)
{
	int64_t now = rmq_now();

	if (!take_answer(c, e) || (e->count == RMQ_COUNT_UNKNOWN && now - c->asked_at >= rmq_answer_time(mq) + BUSY_MS))
		return;
	c->answered_at = now;
	if (c->answers++ == 0)
		c->watched_from = c->peak_at = now;
	if (e->messages > c->after) {
		c->after = e->messages;
		c->peak_at = now;
	}
	c->drained += c->latest - MIN(e->messages, c->latest);
	c->latest = e->messages;
}

/*
 * Other consumers take at once as many as they have finished while the scan held the rest.  If they had left nothing
 * waiting, that can be any number.
 */
static bool
consumers_explain(const struct recount *c, uint64_t missing)
{
	uint64_t each = 1 + (uint64_t)(c->watched_from - c->held_at) / MS_PER_JOB;

	return c->others > 0 && (!c->had_backlog || missing <= c->others * each);
}

/* What was taken while the queue was watched may have been taken in each such period before its peak. */
static bool
drain_explains(const struct recount *c, uint64_t missing, int64_t watched_ms)
{
	return missing <= c->drained * (uint64_t)(1 + (c->peak_at - c->first_at) / watched_ms);
}

/* Arrivals make up for a part of a loss, so half of the least one counts. */
enum recount_result
recount_after(struct recount *c, struct rmq *mq, uint64_t least)
{
	uint64_t missing = c->before - MIN(c->after, c->before);
	int64_t watch_ms = WATCH_MS + (int64_t)(c->before - c->unread) / REQUEUES_PER_MS;

	if (c->cookie != 0)
		return RECOUNT_PENDING;
	if (c->is_refused || (c->answers > 0 && (2 * missing < least || consumers_explain(c, missing))))
		return RECOUNT_NO_LOSS;
	if (c->answers > MAX_PAUSE_SHIFT && c->answered_at >= c->watched_from + watch_ms)
		return drain_explains(c, missing, watch_ms) ? RECOUNT_NO_LOSS : RECOUNT_LOSS;
	if (c->due_at == 0)
		c->due_at = rmq_now() + (c->answers > 0 ? 1 << MIN(c->answers, MAX_PAUSE_SHIFT) : 0);
	if (rmq_now() >= c->due_at)
		ask(c, mq);
	return RECOUNT_PENDING;
}

int64_t
recount_deadline(const struct recount *c)
{
	return c->due_at > 0 ? c->due_at : -1;
}
