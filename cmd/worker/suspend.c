/* SPDX-License-Identifier: MIT */
/* See worker/suspend.h. */
#include <stdlib.h>

#include "message/declare.h"
#include "tool/tool.h"
#include "worker/turns.h"
#include "worker/worker.h"

enum { REQUEUE_MS = 1000, QUORUM_REQUEUE_MS = 5 * 60 * 1000 };

struct suspend_held {
	STAILQ_ENTRY(suspend_held) next;
	uint64_t	 tag;
	int64_t		 not_before;
};

static void
resume(struct worker *w)
{
	bool resubscribes = w->suspend.cancelled || w->serving == NOT_SUBSCRIBED;

	if (w->suspend.cancelled && schedule_at_work(&w->schedule) >= w->jobs)
		w->against |= AGAINST_BUSY;	/* a new consumer gets a message at once */
	w->suspend.cancelled = false;
	worker_resume(w);
	if (!resubscribes || (w->against & AGAINST_BUSY))	/* else the next subscription does */
		worker_notify(w);
}

void
suspend_toggle(struct worker *w)
{
	if (!worker_works(w))
		return;
	w->against ^= AGAINST_PAUSE;
	tool_warn(worker_paused(w) ? "paused" : "resumed");
	if (worker_paused(w))
		worker_notify(w);
	else
		resume(w);
}

void
suspend_decline(struct worker *w, const struct rmq_delivery *d)
{
	struct suspend_held *held;

	if (w->suspend.requeue_at == 0) {
		unsettled_requeue(w->unsettled, d->tag, false);
		return;
	}
	if ((held = calloc(1, sizeof *held)) == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	held->tag = d->tag;
	held->not_before = autodelete_is_quorum(d) ? rmq_now() + QUORUM_REQUEUE_MS : 0;
	STAILQ_INSERT_TAIL(&w->suspend.held, held, next);
	autodelete_observe(&w->queues[d->consumer].autodelete, d);
}

static void
requeue_held(struct worker *w, int64_t now)
{
	struct suspend_held *held = STAILQ_FIRST(&w->suspend.held), *following;

	STAILQ_INIT(&w->suspend.held);
	for (; held != NULL; held = following) {
		following = STAILQ_NEXT(held, next);
		if (now < held->not_before) {
			STAILQ_INSERT_TAIL(&w->suspend.held, held, next);
			continue;
		}
		unsettled_requeue(w->unsettled, held->tag, false);
		empty_gave_back(&w->empty);
		free(held);
	}
}

/* Runs the probes, and starts them if `paused'.  True if no queue is auto-delete. */
static bool
may_cancel(struct worker *w, bool paused)
{
	struct worker_queue *q;
	bool safe = true;

	if (declare_options.exclusive)
		return true;
	QUEUES_FOREACH(q, w) {
		if (paused || q->autodelete.mq != NULL)
			autodelete_probe(&q->autodelete, w->config, q->name);
		safe = safe && q->autodelete.answer == AUTODELETE_NO;
	}
	return safe;
}

static void
stay_subscribed(struct worker *w, int64_t now)
{
	struct suspend *s = &w->suspend;

	if (now < s->requeue_at)
		return;
	if (s->requeue_at != 0)
		settle_nack_waiting(w);
	requeue_held(w, now);
	s->requeue_at = now + REQUEUE_MS;
}

void
suspend_run(struct worker *w, int64_t now)
{
	struct suspend *s = &w->suspend;
	bool paused = worker_paused(w) && worker_works(w) && !turns_in_order() && w->serving != NOT_SUBSCRIBED;

	if (!may_cancel(w, paused) && paused) {
		stay_subscribed(w, now);
		return;
	}
	if (paused) {
		s->cancelled = true;
		rmq_stop_consuming(w->mq);
		settle_nack_waiting(w);
	}
	s->requeue_at = 0;
	requeue_held(w, INT64_MAX);
}

int64_t
suspend_deadline(const struct suspend *s)
{
	return s->requeue_at != 0 ? s->requeue_at : -1;
}
