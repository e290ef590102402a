/* SPDX-License-Identifier: MIT */
/*
 * See backlog.h.  Retry queues are not counted here: if one had been deleted, the broker would close the channel and so
 * requeue all deliveries.
 */
#include "loop/loop.h"
#include "output/progress.h"
#include "worker/backlog.h"

enum { SAMPLE_MS = 500, PROBE_ROUND = 4 };
/*
 * The shorter interval between counts while a requeued message has not returned, which a short-lived consumer may have
 * taken.
 */
enum { WATCH_MS = 50 };

int64_t
backlog_deadline(const struct worker *w)
{
	bool wanted = w->finish.mode == FINISH_WHEN_DONE || (w->finish.mode != FINISH_NEVER && progress_time() != -1);
	const struct worker_queue *q;
	bool missing = false;

	if (!wanted || !w->link.up || !w->was_subscribed || shutdown_requested(&w->shutdown))
		return -1;
	QUEUES_FOREACH(q, w)
		missing |= q->copies.departures.requeues > 0;
	return w->sampled_at + (missing && !schedule_empty(&w->schedule) ? WATCH_MS : SAMPLE_MS);
}

/*
 * Records the worker's own subscriptions that a queue's consumer count could pass off as other consumers: a second one
 * while the prefetch changes, and in a quorum queue each cancelled one.  The queue is given SAMPLE_MS to catch up after
 * one has ended.
 */
static void
note_subscriptions(struct worker *w, unsigned i, int64_t now)
{
	struct worker_queue *q = &w->queues[i];
	size_t cancelled = rmq_cancelled_subscriptions(w->mq, i);
	bool changing = rmq_window(w->mq, i).pending;

	if (changing || cancelled < q->own.last)
		q->own.changed_at = now;
	if (now - q->own.changed_at >= SAMPLE_MS && q->count_cookie == 0)
		q->own.cancelled = q->own.trials = 0;
	q->own.last = cancelled;
	q->own.cancelled = cancelled > q->own.cancelled ? cancelled : q->own.cancelled;
	q->own.trials |= changing;
}

void
backlog_run(struct worker *w, int64_t now)
{
	int64_t when = backlog_deadline(w);

	for (unsigned i = 0; i < w->nqueues && when != -1; i++) {
		struct worker_queue *q = &w->queues[i];

		if (q->copies.departures.alone)
			note_subscriptions(w, i, now);
		if (now >= when && q->count_cookie == 0)
			q->count_cookie = rmq_look_at_queue(w->mq, q->name);
	}
	if (when != -1 && now >= when)
		w->sampled_at = now;
}

static int64_t
in_queues(const struct worker *w)
{
	const struct worker_queue *q;
	int64_t sum = backlog_retries(w);

	QUEUES_FOREACH(q, w) {
		if (q->counted_at == 0)
			return -1;
		sum += q->ready;
	}
	return sum;
}

static int64_t
in_worker(const struct worker *w)
{
	int64_t held = 0;

	for (int state = 0; state < TASK_STATES; state++)
		held += (int64_t)schedule_count(&w->schedule, (enum task_state)state);
	return held;
}

/* The queues are not counted during a stop.  Unlike their counts, this sum stays true when messages are requeued. */
static void
count_jobs(struct worker *w)
{
	int64_t queued = in_queues(w);

	w->jobs_counted = queued != -1 ? queued + in_worker(w) + w->counters.succeeded + queues_given_up(w) : 0;
}

void
backlog_answered(struct worker *w, const struct rmq_event *e)
{
	for (unsigned i = 0; i < w->nqueues; i++) {
		struct worker_queue *q = &w->queues[i];
		bool has_peers = e->others > q->own.cancelled + q->own.trials;

		if (e->cookie != q->count_cookie)
			continue;
		q->count_cookie = 0;
		q->counted_at = e->count == RMQ_COUNT_EXACT ? rmq_now() : 0;
		q->ready = e->messages;
		if (q->first.at == 0) {
			q->first.at = rmq_now();
			q->first.messages = e->messages;
		}
		q->had_peers |= has_peers && q->copies.departures.alone;
		if (e->count == RMQ_COUNT_NONE || has_peers)
			departures_forget(&q->copies.departures);
		q->own.counted |= e->others > q->own.trials;
		count_jobs(w);
	}
}

/* Probing the queue's type leaves an error in the broker's log, so it is done only once a message is overdue. */
void
backlog_check_alone(struct worker *w, unsigned queue)
{
	struct worker_queue *q = &w->queues[queue];
	struct departures *d = &q->copies.departures;

	if (d->retries + d->requeues == 0 || w->empty.rounds < PROBE_ROUND)
		return;
	rmq_probe_type(w->mq, queue);
	if (q->own.counted && w->empty.rounds >= 2 * PROBE_ROUND && rmq_queue_type(w->mq, queue) != RMQ_QUEUE_QUORUM)
		departures_forget(d);
}

/*
 * The retry queues are counted only while the worker is idle; until then, its own record of the retries that it has
 * sent is used.  Messages that are ready in the work queue are subtracted, as the count may include them.
 */
int64_t
backlog_retries(const struct worker *w)
{
	const struct worker_queue *q;
	int64_t sum = 0;

	QUEUES_FOREACH(q, w) {
		int64_t counted = subscriber_is_idle(w) ? copies_waiting(&q->copies) - q->ready : 0;
		int64_t own = departures_delayed(&q->copies.departures, q->counted_at);

		sum += counted > own ? counted : own;
	}
	return w->finish.mode == FINISH_WHEN_DONE ? sum : 0;
}

int64_t
backlog_left(const struct worker *w)
{
	const struct counters *c = &w->counters;
	int64_t held = in_worker(w), left = in_queues(w);

	if (left != -1)
		left += held;
	if (c->max_taken >= 0)
		left = loop_earlier(left, c->max_taken - c->taken + held);
	if (c->max_started > 0)
		left = loop_earlier(left, (counters_all_started(c) ? 0 : c->max_started - c->started) +
		    (int64_t)schedule_at_work(&w->schedule));
	return left;
}
