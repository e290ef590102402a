/* SPDX-License-Identifier: MIT */
/*
 * How many messages a worker may have in hand, where --prefetch does not say it.
 *
 * As many as the jobs take, and one more for each that rests between attempts.  While jobs are shorter than a few
 * round trips, as many are taken ahead as would be done in that time.  When a job turns out to be long, what was taken
 * ahead goes back for others to take, and for a while nothing is.
 *
 * Resident handlers need thousands on a far link.  Their prefetch changes in large steps, because each one has a cost.
 */
#include "connect/version.h"
#include "settle/wear.h"
#include "worker/worker.h"

enum {
	SHORT = 20,		/* ms: what is done in this time, and in four round trips, is taken ahead */
	MOST_AHEAD = 32,	/* for each job */
	MOST_RESTING = 256,
	LONG = 5,		/* times as long without an end: jobs are not short any more */
	DOUBT = 1000,		/* ms, after that */
	KEEP_MS = 10000,	/* before a requeue that sends messages to the end of their queue */
	SHRINK_AFTER_MS = 250	/* for which half of the prefetch would have done */
};

/* For resident handlers. */
enum {
	STEP = 8,			/* factor */
	NEAR_AHEAD = 1024,		/* at most, where a round trip takes under FAR_MS */
	FAR_AHEAD = 4096,
	FAR_MS = 2,
	AHEAD_BYTES = 4 * 1024 * 1024
};

/* A count needs no more. */
void
hold_begin(struct worker *w, int64_t prefetch)
{
	int64_t most = prefetch > 0 ? prefetch : (int64_t)w->load;

	queues_share(w, (size_t)(w->count >= 0 && w->count < most ? w->count : most), prefetch == 0);
	w->hold_fixed = prefetch > 0 || (w->count >= 0 && w->count <= (int64_t)w->load);
}

static int64_t
span(const struct worker *w)
{
	return SHORT + 4 * (w->resident ? rmq_answer_time(w->mq) : rmq_round_trip(w->mq));
}

/* Few changes, not one for each: halves of powers of two above the first few. */
static size_t
rounded(size_t n)
{
	size_t step = 1;

	while (4 * step <= n)
		step *= 2;
	return (n + step - 1) / step * step;
}

/* Each queue would give as many again at once as its least prefetch allows. */
static bool
waits_in_vain(const struct worker *w)
{
	return settle_untried(w) > w->load * w->nqueues;
}

/* Idle time says nothing about the length of jobs. */
void
hold_taken(struct worker *w, size_t body_size, int64_t now)
{
	struct hold *h = &w->pace;

	if (!w->resident)
		return;
	h->body_size = h->body_size == 0 ? body_size : (7 * h->body_size + body_size) / 8;
	if (schedule_empty(&w->schedule) && now - h->last > span(w)) {
		h->since = h->last = now;
		h->ended = 0;
	}
}

static size_t
resident_limit(const struct worker *w)
{
	size_t n = rmq_answer_time(w->mq) < FAR_MS ? NEAR_AHEAD : FAR_AHEAD;

	while (n > 1 && w->pace.body_size > AHEAD_BYTES / n)
		n /= 2;
	return n;
}

/* A step up when a whole prefetch was done within a span; steps down when little of it is used. */
static void
resident_ended(struct worker *w, int64_t now)
{
	struct hold *h = &w->pace;
	int64_t took = now - h->since;

	if (took >= LONG * span(w)) {
		while (h->ahead > h->ended * (size_t)span(w) / (size_t)took * 2 * STEP)
			h->ahead /= STEP;
		if (h->ahead == 0 && !w->hold_fixed && waits_in_vain(w))
			h->doubt_until = now + DOUBT;
	} else if (h->ended <= h->ahead || h->ended < 2 * w->load) {
		return;
	} else if (took < span(w) && now >= h->doubt_until) {
		h->ahead = STEP * (h->ahead > 0 ? h->ahead : 2 * w->load);
	}
	if (h->ahead > resident_limit(w))
		h->ahead = resident_limit(w);
	h->ended = 0;
	h->since = now;
}

/* Called at each end of a command. */
void
hold_ended(struct worker *w, int64_t now)
{
	struct hold *h = &w->pace;
	int64_t took = now - h->since;

	h->last = now;
	h->ended++;
	if (w->resident)
		resident_ended(w, now);
	if (w->resident || took < span(w))
		return;
	h->ahead = now < h->doubt_until ? 0 : h->ended * (size_t)span(w) / (size_t)took;
	if (h->ahead <= w->load)
		h->ahead = 0;
	if (h->ahead > MOST_AHEAD * w->load)
		h->ahead = MOST_AHEAD * w->load;
	h->ended = 0;
	h->since = now;
}

static bool
is_near(int64_t limit, int64_t reached, size_t ahead)
{
	return limit > 0 && limit - reached < (int64_t)(2 * ahead);
}

/* Nothing is taken ahead that a limit would only give back. */
static size_t
ahead(const struct worker *w)
{
	size_t n = w->pace.ahead;

	while (n > 0 && (is_near(w->max_jobs, w->started, n) || is_near(w->count, w->taken, n)))
		n = w->resident ? n / 4 : 0;
	return n;
}

int64_t
hold_time(const struct worker *w)
{
	int64_t soon = w->pace.last + LONG * span(w), tried;

	if (w->hold_fixed || !worker_works(w) || schedule_at_work(&w->schedule) == 0)
		return -1;
	if (w->pace.ahead > 0 || w->hold > w->load * w->nqueues || w->pace.requeue_due || waits_in_vain(w))
		return soon;
	tried = failed_wait_until(w);
	return tried == -1 || tried > soon ? tried : soon;
}

/* A quorum queue without a delivery limit requeues to its end.  That is the default before RabbitMQ 4.0. */
static int64_t
requeue_delay(struct worker *w, unsigned i)
{
	if ((wear_limit() < 0 || !version_reaches(w->mq, 4, 0)) && rmq_queue_type(w->mq, i) != RMQ_QUEUE_CLASSIC) {
		rmq_probe_type(w->mq, i);
		return KEEP_MS;
	}
	return rmq_window(w->mq, i).saturated ? 0 : LONG * span(w);
}

/*
 * The subscription with the small prefetch first gets messages from behind those in hand.  They are awaited and
 * requeued last, which keeps the order.  Cancelling before the requeue instead would delete an auto-delete queue.
 */
static void
requeue_prefetched(struct worker *w, int64_t now)
{
	struct hold *h = &w->pace;

	h->requeue_due = h->requeue_due && w->hold <= w->load * w->nqueues && settle_untried(w) > 0;
	if (!h->requeue_due) {
		h->shrunk_at = 0;
		return;
	}
	for (unsigned i = 0; i < w->nqueues; i++)
		if (rmq_window(w->mq, i).pending)
			return;
	if (h->shrunk_at == 0)
		h->shrunk_at = now;
	for (unsigned i = 0; i < w->nqueues; i++)
		if (now < h->shrunk_at + requeue_delay(w, i))
			return;
	settle_nack_untried(w);
	h->requeue_due = false;
	h->shrunk_at = 0;
}

static void
check_long_jobs(struct worker *w, int64_t now)
{
	int64_t when = hold_time(w), tried;
	bool surplus = now < w->pace.doubt_until && !w->pace.requeue_due && waits_in_vain(w);

	if (!surplus && (when == -1 || now < when))
		return;
	w->pace.ahead = w->pace.ended = 0;
	w->pace.since = w->pace.last = now;
	w->pace.doubt_until = now + DOUBT;
	for (size_t i = 0; i < w->nqueues; i++)
		rmq_prefetch(w->mq, (unsigned)i, (uint16_t)w->load, 0);
	queues_share(w, w->load, true);
	w->pace.requeue_due = true;
	tried = failed_wait_until(w);
	if (tried != -1 && now >= tried)
		failed_move_tried(w);
}

/* Messages that rest get room only for an idle job, because a new subscription brings a whole prefetch. */
static void
adjust(struct worker *w, unsigned i, int64_t now)
{
	struct worker_queue *q = &w->queues[i];
	size_t n = rounded(ahead(w) / w->nqueues) + w->load;
	size_t resting = schedule_count_lane(&w->schedule, i, TASK_RESTING);
	bool idle = !w->breaker.open && schedule_at_work(&w->schedule) < w->jobs;

	if (n > UINT16_MAX)
		n = UINT16_MAX;
	if (n >= q->hold || (2 * n > q->hold && n > w->load))
		q->needed_at = now;
	if (n > q->hold ? !w->breaker.open : ahead(w) < w->pace.ahead || now - q->needed_at >= SHRINK_AFTER_MS) {
		w->hold += n - q->hold;
		q->hold = n;
	}
	rmq_prefetch(w->mq, i, (uint16_t)q->hold, !idle ? 0 : resting < MOST_RESTING ? resting : MOST_RESTING);
}

void
hold_adjust(struct worker *w, int64_t now)
{
	if (w->hold_fixed || w->serving == NOT_SUBSCRIBED || !worker_works(w))
		return;
	check_long_jobs(w, now);
	for (size_t i = 0; i < w->nqueues; i++)
		adjust(w, (unsigned)i, now);
	requeue_prefetched(w, now);
}
