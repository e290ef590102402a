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
	int64_t when;

	if (!limit_options.until_empty || !subscriber_is_idle(w) || queues_returning(w) ||
	    (when = empty_time(&w->empty, w->counters.active_at)) == -1)
		return -1;
	return when > w->until_done.next_round_at ? when : w->until_done.next_round_at;
}

void
until_empty_run(struct worker *w, int64_t now)
{
	int64_t when = until_empty_deadline(w);
	struct worker_queue *q;

	if (when == -1 || now < when)
		return;
	if (w->until_done.wanted)
		until_done_ask(w, now);
	else if (w->empty.rounds > 0 && tool_has_terminal())
		QUEUES_FOREACH(q, w)
			copies_recount(&q->copies, w->mq, false);
	QUEUES_FOREACH(q, w)
		empty_asked(&w->empty, q->count_cookie = rmq_count_queue(w->mq, q->name));
}

static bool
is_empty(struct worker *w, unsigned i, const struct rmq_event *e)
{
	struct worker_queue *q = &w->queues[i];
	int64_t quiet_ms = rmq_now() - w->counters.active_at;
	struct rmq_window window = rmq_window(w->mq, i);
	enum empty_verdict verdict = empty_judge(&w->empty, &q->others, e, window, quiet_ms);

	if (verdict == EMPTY_STALLED && !q->passed_over)
		tool_warn("queue '%s' has %" PRIu32 " message%s but delivers none to this worker; another consumer is "
		    "probably its single active consumer", q->name, e->messages, plural(e->messages));
	q->passed_over |= verdict == EMPTY_STALLED;
	if (verdict == EMPTY_UNKNOWN)
		empty_warn_unknown(e, q->name);
	if (verdict != EMPTY_YES && verdict != EMPTY_OWED)
		return false;
	return !w->until_done.wanted || !(until_done_has_retries(w, q) || until_done_is_owed(w, window, e->others));
}

static void
warn_of_retries(const struct copies *c)
{
	char name[POLICY_NAME];

	for (size_t i = 0; i < POLICY_DELAYS; i++)
		if (c->counts[i].messages > 0 && copies_target(c, policy_queued_delay(i), name))
			tool_warn("'%s' still has %" PRIu32 " job%s to retry; --until-empty does not wait for retry "
			    "queues, but --until-done does", name, c->counts[i].messages,
			    plural(c->counts[i].messages));
}

void
until_empty_answered(struct worker *w, const struct rmq_event *e)
{
	uint64_t i = e->cookie - w->empty.first_cookie;
	const struct worker_queue *q;

	if (w->empty.waiting == 0 || i >= w->nqueues ||
	    !empty_answered(&w->empty, schedule_empty(&w->schedule) && is_empty(w, (unsigned)i, e)) ||
	    !subscriber_is_idle(w) || (w->until_done.wanted && !until_done_is_settled(w)))
		return;
	empty_warn_owed(&w->empty, &w->link);
	shutdown_request(&w->shutdown, SHUTDOWN_FINISHED, 0);
	QUEUES_FOREACH(q, w)
		warn_of_retries(&q->copies);
}
