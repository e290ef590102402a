/* SPDX-License-Identifier: MIT */
/*
 * --until-empty of a worker: see empty.h.  What is in hand is not in its
 * queue, but may go back to it: the broker is asked when nothing is.
 */
#include <inttypes.h>

#include "loop/limits.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/worker.h"

int64_t
worker_ask_time(const struct worker *w)
{
	bool may_take = w->consuming && worker_works(w) && !(w->against & (AGAINST_COUNT | AGAINST_PAUSE));

	if (!limit_options.until_empty || !may_take || !schedule_empty(&w->schedule) || !unsettled_idle(w->unsettled))
		return -1;
	return queues_returning(w) ? -1 : empty_time(&w->empty, w->active);
}

void
worker_ask(struct worker *w, int64_t now)
{
	int64_t when = worker_ask_time(w);
	const struct worker_queue *q;

	if (when == -1 || now < when)
		return;
	QUEUES_FOREACH(q, w)
		rmq_count_queue(w->mq, q->name);
	empty_asked(&w->empty, w->nqueues);
}

static void
warn_if_passed_over(const struct worker *w, struct worker_queue *q, const struct rmq_event *e)
{
	if (q->passed_over || e->count != RMQ_COUNT_EXACT || e->messages == 0 || !schedule_empty(&w->schedule) ||
	    rmq_now() < w->active + EMPTY_STALL)
		return;
	q->passed_over = true;
	tool_warn("queue '%s' has %" PRIu32 " message%s but delivers none to this worker; "
	    "another consumer is probably its single active consumer", q->name, e->messages, plural(e->messages));
}

/* What came in the meantime may have gone back since. */
void
worker_answered(struct worker *w, const struct rmq_event *e)
{
	struct worker_queue *q;
	bool nothing;

	if (w->empty.waiting == 0)
		return;
	q = &w->queues[w->nqueues - w->empty.waiting];
	warn_if_passed_over(w, q, e);
	nothing = schedule_empty(&w->schedule) && empty_says(e, q->name, w->active);
	if (!empty_answered(&w->empty, nothing) || !w->consuming || worker_paused(w))
		return;
	link_check_empty(&w->link, e);
	worker_stop(w, EX_OK);
}
