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
		empty_asked(&w->empty, rmq_count_queue(w->mq, q->name));
}

static void
warn_passed_over(struct worker_queue *q, const struct rmq_event *e)
{
	if (!q->passed_over)
		tool_warn("queue '%s' has %" PRIu32 " message%s but delivers none to this worker; another consumer is "
		    "probably its single active consumer", q->name, e->messages, plural(e->messages));
	q->passed_over = true;
}

/* What came in the meantime may have gone back since. */
void
worker_answered(struct worker *w, const struct rmq_event *e)
{
	unsigned i = (unsigned)(w->nqueues - w->empty.waiting);
	enum empty_verdict verdict = EMPTY_NO;

	if (w->empty.waiting == 0)
		return;
	if (schedule_empty(&w->schedule))
		verdict = empty_judge(&w->empty, &w->queues[i].others, e, rmq_window(w->mq, i), rmq_now() - w->active);
	if (verdict == EMPTY_STALLED)
		warn_passed_over(&w->queues[i], e);
	if (verdict == EMPTY_UNKNOWN)
		empty_warn_unknown(e, w->queues[i].name);
	if (!empty_answered(&w->empty, verdict == EMPTY_YES || verdict == EMPTY_OWED) || !w->consuming ||
	    worker_paused(w))
		return;
	empty_warn_owed(&w->empty, &w->link);
	worker_stop(w, EX_OK);
}
