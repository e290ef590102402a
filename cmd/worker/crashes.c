/* SPDX-License-Identifier: MIT */
/* See crashes.h. */
#include <string.h>

#include "settle/wear.h"
#include "worker/crashes.h"
#include "worker/outcome/failure.h"
#include "worker/run.h"

enum { MIN_DELIVERIES = 3 };	/* one or two crashes do not show that a job is their cause */

static const char not_run[] =
    "not run, because it was delivered too often, and its queue may drop it at the next crash";

static bool
has_dead_letter_exchange(const struct worker_queue *q)
{
	return q->copies.probe.answers[PROBE_DEAD_EXCHANGE] == PROBE_YES;
}

/* False where failures reach the limit on purpose: with native retries, or if jobs are requeued until they are dead. */
static bool
is_protected(const struct worker *w, const struct worker_queue *q)
{
	if (q->copies.state != COPIES_ON || policy_native())
		return false;
	if (exit_map_requeues() && has_dead_letter_exchange(q))
		return false;
	return rmq_queue_type(w->mq, (unsigned)(q - w->queues)) != RMQ_QUEUE_CLASSIC;
}

/* A count above the limit shows that the queue has another one. */
enum task_crash
crashes_classify(struct worker *w, struct worker_queue *q, const struct rmq_delivery *d)
{
	int64_t earlier = d->redelivered && is_protected(w, q) ? wear_count(w->mq, d) : 0;
	bool follows_last = q->at_last_delivery || w->has_last_delivery;

	q->at_last_delivery = earlier >= MIN_DELIVERIES && earlier == wear_limit();
	w->has_last_delivery |= q->at_last_delivery;
	if (q->at_last_delivery)
		return follows_last ? CRASH_BYSTANDER : CRASH_CAUSE;
	return earlier >= MIN_DELIVERIES && earlier == wear_limit() - 1 ? CRASH_SUSPECT : CRASH_NONE;
}

static bool
is_last_delivery(const struct task *t)
{
	return t->latest.crash == CRASH_CAUSE || t->latest.crash == CRASH_BYSTANDER;
}

/* A copy would run out of its turn under --order-by. */
static bool
may_replace(const struct worker *w, const struct task *t)
{
	if (t->latest.crash != CRASH_BYSTANDER || t->key != NULL)
		return false;
	return !copies_errors(unsettled_copies(w->unsettled)).cannot_replace;
}

/* This is tried once for each delivery, so a message that comes back from a failed copy gets to run. */
static void
save(struct worker *w, struct task *t)
{
	bool replace = may_replace(w, t);
	bool left_to_queue = !replace && has_dead_letter_exchange(t->queue);
	struct rmq_properties properties;

	t->latest.crash = CRASH_NONE;
	if (left_to_queue || !is_protected(w, t->queue) || !run_look(w, t, &t->delivery, &properties))
		return;
	if (replace) {
		w->counters.taken--;
		outcome_dispose(&w->outcomes, t, FATE_REPLACE);
	} else {
		t->failure.reason = "delivery_limit";
		t->failure.said = strdup(not_run);
		t->failure.is_precaution = true;
		failure_handle(&w->outcomes, t, ACTION_DEAD, not_run);
	}
}

void
crashes_run(struct worker *w)
{
	struct task *t, *following;

	w->has_last_delivery = crashes_hold_jobs(w);
	if (!w->has_last_delivery || shutdown_requested(&w->shutdown))
		return;
	SCHEDULE_FOREACH_IN_SAFE(t, &w->schedule, TASK_WAITING, following)
		if (is_last_delivery(t) && probe_ask(&t->copies->probe, PROBE_DEAD_EXCHANGE) != PROBE_PENDING)
			save(w, t);
}

bool
crashes_hold_jobs(const struct worker *w)
{
	const struct schedule *s = &w->schedule;
	const struct task *t;

	if (!w->has_last_delivery)
		return false;
	SCHEDULE_FOREACH_IN(t, s, TASK_WAITING)
		if (is_last_delivery(t))
			return true;
	/* A copy that pauses was refused, as by a full queue, and may be for long. */
	SCHEDULE_FOREACH_IN(t, s, TASK_COPYING)
		if (t->until == 0)
			return true;
	return schedule_count(s, TASK_REQUEUING) > 0 || !copies_idle(unsettled_copies(w->unsettled));
}
