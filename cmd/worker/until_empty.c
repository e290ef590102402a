/* SPDX-License-Identifier: MIT */
/* See until_empty.h.  A task may still be requeued, so the queues are counted only while there is none. */
#include <inttypes.h>

#include "loop/limits.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/until_empty.h"

int64_t
until_empty_deadline(const struct worker *w)
{
	if (!limit_options.until_empty || !subscriber_is_idle(w) || queues_returning(w))
		return -1;
	return empty_time(&w->empty, w->counters.active_at);
}

void
until_empty_run(struct worker *w, int64_t now)
{
	int64_t when = until_empty_deadline(w);
	struct worker_queue *q;

	if (when == -1 || now < when)
		return;
	if (w->empty.rounds > 0 && tool_has_terminal())
		QUEUES_FOREACH(q, w)
			copies_recount(&q->copies, w->mq);
	QUEUES_FOREACH(q, w)
		empty_asked(&w->empty, rmq_count_queue(w->mq, q->name));
}

static bool
is_empty(struct worker *w, unsigned i, const struct rmq_event *e)
{
	struct worker_queue *q = &w->queues[i];
	int64_t quiet_ms = rmq_now() - w->counters.active_at;
	enum empty_verdict verdict = empty_judge(&w->empty, &q->others, e, rmq_window(w->mq, i), quiet_ms);

	if (verdict == EMPTY_STALLED && !q->passed_over)
		tool_warn("queue '%s' has %" PRIu32 " message%s but delivers none to this worker; another consumer is "
		    "probably its single active consumer", q->name, e->messages, plural(e->messages));
	q->passed_over |= verdict == EMPTY_STALLED;
	if (verdict == EMPTY_UNKNOWN)
		empty_warn_unknown(e, q->name);
	return verdict == EMPTY_YES || verdict == EMPTY_OWED;
}

void
until_empty_answered(struct worker *w, const struct rmq_event *e)
{
	uint64_t i = e->cookie - w->empty.first_cookie;
	const struct worker_queue *q;
	char name[POLICY_NAME];

	if (w->empty.waiting == 0 || i >= w->nqueues ||
	    !empty_answered(&w->empty, schedule_empty(&w->schedule) && is_empty(w, (unsigned)i, e)) ||
	    !subscriber_is_idle(w))
		return;
	empty_warn_owed(&w->empty, &w->link);
	shutdown_request(&w->shutdown, SHUTDOWN_FINISHED, 0);
	QUEUES_FOREACH(q, w)
		for (size_t n = 0; n < POLICY_DELAYS; n++)
			if (q->copies.depths[n] > 0 && copies_target(&q->copies, policy_queued_delay(n), name))
				tool_warn("'%s' still has %" PRIu32 " job%s to retry; --until-empty does not wait for "
				    "retry queues", name, q->copies.depths[n], plural(q->copies.depths[n]));
}
