/* SPDX-License-Identifier: MIT */
/* See backlog.h.  Retry queues are not sampled: the refusal for a deleted one would requeue all deliveries. */
#include "loop/limits.h"
#include "loop/loop.h"
#include "output/progress.h"
#include "worker/backlog.h"

enum { SAMPLE_MS = 500 };

int64_t
backlog_deadline(const struct worker *w)
{
	bool wanted = w->until_done.wanted || (limit_options.until_empty && progress_time() != -1);

	if (!wanted || !w->link.up || !w->was_subscribed || shutdown_requested(&w->shutdown))
		return -1;
	return w->sampled_at + SAMPLE_MS;
}

void
backlog_run(struct worker *w, int64_t now)
{
	int64_t when = backlog_deadline(w);
	struct worker_queue *q;

	if (when == -1 || now < when)
		return;
	w->sampled_at = now;
	QUEUES_FOREACH(q, w)
		if (q->count_cookie == 0)
			q->count_cookie = rmq_look_at_queue(w->mq, q->name);
}

/* A quorum queue also counts the worker's own cancelled subscriptions. */
void
backlog_answered(struct worker *w, const struct rmq_event *e)
{
	for (unsigned i = 0; i < w->nqueues; i++) {
		struct worker_queue *q = &w->queues[i];
		bool quorum = rmq_queue_type(w->mq, i) == RMQ_QUEUE_QUORUM;

		if (e->cookie != q->count_cookie)
			continue;
		q->count_cookie = 0;
		q->counted = e->count == RMQ_COUNT_EXACT;
		q->ready = e->messages;
		q->shared |= e->count == RMQ_COUNT_NONE ||
		    e->others > (quorum ? rmq_cancelled_subscriptions(w->mq, i) : 0);
	}
}

/* While the worker is busy, the retries that it has sent off stand in for the counts of the retry queues. */
static int64_t
in_queues(const struct worker *w)
{
	const struct worker_queue *q;
	int64_t sum = 0;

	QUEUES_FOREACH(q, w) {
		int64_t counted = subscriber_is_idle(w) ? copies_waiting(&q->copies) : 0, own = queues_own_retries(q);

		if (!q->counted)
			return -1;
		sum += q->ready;
		if (w->until_done.wanted)
			sum += counted > own ? counted : own;
	}
	return sum;
}

int64_t
backlog_left(const struct worker *w)
{
	const struct counters *c = &w->counters;
	int64_t held = 0, left = in_queues(w);

	for (int state = 0; state < TASK_STATES; state++)
		held += (int64_t)schedule_count(&w->schedule, (enum task_state)state);
	if (left != -1)
		left += held;
	if (c->max_taken >= 0)
		left = loop_earlier(left, c->max_taken - c->taken + held);
	if (c->max_started > 0)
		left = loop_earlier(left, c->max_started - c->started + (int64_t)schedule_at_work(&w->schedule));
	return left;
}
