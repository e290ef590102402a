/* SPDX-License-Identifier: MIT */
/*
 * What settles a message, and the wish to stop: all other parts of a worker call these.
 *
 * "Not the message's fault" is basic.nack, "the attempt failed" is
 * basic.reject where failed messages have queues of their own: quorum queues
 * of RabbitMQ 4.3 and later count only the second.
 */
#include <string.h>

#include "message/origin.h"
#include "tool/tool.h"
#include "worker/turns.h"
#include "worker/worker.h"

/* The broker may not have heard yet that it was to stop: then this is called again. */
void
worker_resume(struct worker *w)
{
	if (w->against != 0 || !worker_works(w) || w->serving == NOT_SUBSCRIBED || w->consuming)
		return;
	rmq_resume_consuming(w->mq);
	w->consuming = w->link.up;
	w->active = rmq_now();
}

/* A count is not reached by what was taken and will be delivered again. */
void
worker_take_again(struct worker *w, int64_t n)
{
	w->taken -= n;
	if (!(w->against & AGAINST_COUNT) || w->taken == w->count)
		return;
	w->against &= ~AGAINST_COUNT;
	worker_resume(w);
}

static void
went_back(struct worker *w, struct task *t, const char *how)
{
	log_outcome(w, t, how);
	empty_gave_back(&w->empty);
	schedule_remove(&w->schedule, t);
}

static bool
hand_over(struct worker *w, const struct task *t)
{
	struct rmq_delivery d = t->delivery;

	d.tag = t->tag;
	if (t->owned)
		handover_hold(&w->handover, &d, t->queue->copies.state == COPIES_ON);
	return t->owned;
}

/* A retry queue returns a message under the name of the main queue. */
static void
warn_key_replaced(struct worker *w, const struct task *t)
{
	static bool warned;
	struct rmq_properties p;
	struct rmq_error error;
	struct rmq_bytes key;

	if (warned || t->copy == NULL || !rmq_decode_properties(w->mq, &t->delivery, &p, &error) ||
	    !origin_known(&t->delivery, p.headers, t->queue->name) || origin_key_kept(&t->delivery, p.headers) ||
	    (key = origin_keys(p.headers, t->delivery.routing_key).key).data == NULL ||
	    rmq_bytes_equal(key, rmq_bytes(t->queue->name)) || rmq_table_by_name(p.headers, t->delivery.routing_key))
		return;
	warned = true;
	tool_warn("warning: rejecting a retried message, whose routing key is now '%s' instead of '%.*s'; if the "
	    "dead-letter exchange routes by key, use --retry-type=classic", t->queue->name, RMQ_TEXT(key));
}

void
settle_turn_down(struct worker *w, struct task *t, enum exit_action action)
{
	bool requeue = action == ACTION_REJECT_REQUEUE || action == ACTION_NACK_REQUEUE;
	bool counts = action == ACTION_REJECT_REQUEUE && t->queue->copies.state == COPIES_ON && !t->put_off;
	bool known = false;

	if (!requeue)
		warn_key_replaced(w, t);
	if (requeue && t->key != NULL)
		known = hand_over(w, t);	/* it returns at the end, before those that wait for it */
	else if (t->owned && requeue)
		known = unsettled_requeue(w->unsettled, t->tag, counts);
	else if (t->owned)
		known = unsettled_discard(w->unsettled, t->tag, action == ACTION_REJECT);
	went_back(w, t, !known ? "lost" : requeue ? "requeued" : "rejected");
}

void
settle_delay(struct worker *w, struct task *t)
{
	bool known = t->owned && unsettled_reject(w->unsettled, t->tag);

	went_back(w, t, known ? "retry" : "lost");
}

/* With all whose command it has. */
void
settle_nack(struct worker *w, struct task *t)
{
	for (struct task *rest; t != NULL; t = rest) {
		rest = schedule_unjoin(t);
		settle_turn_down(w, t, ACTION_NACK_REQUEUE);
	}
}

void
settle_reject(struct worker *w, struct task *t)
{
	settle_turn_down(w, t, ACTION_REJECT_REQUEUE);
}

/* With --order-by and a prefetch of one, cancelling before the last ack leaves nothing to requeue. */
static void
cancel_if_last(struct worker *w)
{
	if (w->hold != 1 || !worker_has_begun_all(w) || !turns_in_order())
		return;
	handover_cancel(&w->handover);
	worker_stop(w, EX_OK);
}

void
settle_done(struct worker *w, struct task *t, bool succeeded)
{
	log_outcome(w, t, t->owned ? "acked" : "lost");
	if (t->owned) {
		cancel_if_last(w);
		unsettled_ack_later(w->unsettled, t->tag);
		w->succeeded += succeeded;
		if (succeeded)
			recount_acked(&w->recount, t->message);
		policy_succeeded(&w->policy, t->message);
	} else
		finished_add(&w->finished, t, succeeded);
	if (succeeded && t->result.kind != RESULT_NONE && breaker_succeeded(&w->breaker))
		tool_warn("a job succeeded; resuming at full speed");
	schedule_remove(&w->schedule, t);
}

void
settle_success(struct worker *w, struct task *t)
{
	if (t->once == NULL) {
		settle_done(w, t, true);
		return;
	}
	if (!once_add(&w->once, t->once))
		tool_fail(EX_OSERR, "cannot acknowledge a message: out of memory");
	schedule_move(&w->schedule, t, TASK_NOTING);
}

void
settle_noted(struct worker *w)
{
	struct task *t = schedule_first(&w->schedule, TASK_NOTING);
	bool noted;

	if (t == NULL)
		return;
	if (!(noted = once_sync(&w->once)) && !(w->told & TOLD_NO_ONCE)) {
		w->told |= TOLD_NO_ONCE;
		tool_warn("cannot write '%s': %s; requeuing the jobs that could not be recorded", w->once.path,
		    strerror(w->once.error));
	}
	if (!noted)
		worker_stop(w, EX_IOERR);
	for (; t != NULL; t = schedule_first(&w->schedule, TASK_NOTING))
		if (noted)
			settle_done(w, t, true);
		else
			settle_nack(w, t);
}

void
settle_nack_waiting(struct worker *w)
{
	size_t n = schedule_count(&w->schedule, TASK_WAITING);
	struct task *t;

	while ((t = schedule_next(&w->schedule)) != NULL)
		settle_nack(w, t);
	worker_take_again(w, (int64_t)(n - schedule_count(&w->schedule, TASK_WAITING)));
}

static bool
is_untried(const struct task *t)
{
	return t->state == TASK_WAITING && t->message == 0;	/* which a first look at it notes */
}

size_t
settle_untried(const struct worker *w)
{
	const struct task *t;
	size_t n = 0;

	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WAITING)
		n += is_untried(t);
	return n;
}

void
settle_nack_untried(struct worker *w)
{
	struct task *t, *following;
	size_t n = settle_untried(w);

	SCHEDULE_FOREACH_SAFE(t, &w->schedule, following)
		if (is_untried(t))
			settle_turn_down(w, t, ACTION_NACK_REQUEUE);
	worker_take_again(w, (int64_t)n);
}

static bool
may_be_given_back(const struct task *t)
{
	return t->state == TASK_RESTING || (t->state == TASK_COPYING && t->outgoing == NULL);
}

void
settle_give_back(struct worker *w)
{
	struct task *t, *following;

	settle_nack_waiting(w);
	SCHEDULE_FOREACH_SAFE(t, &w->schedule, following)
		if (may_be_given_back(t))
			settle_reject(w, t);
}

void
settle_leave_rest(struct worker *w)
{
	struct task *t, *following;

	SCHEDULE_FOREACH(t, &w->schedule)
		if (t->state != TASK_WAITING && !may_be_given_back(t))
			return;
	SCHEDULE_FOREACH_SAFE(t, &w->schedule, following)
		went_back(w, t, hand_over(w, t) ? "requeued" : "lost");
}

bool
worker_works(const struct worker *w)
{
	return w->stage == WORKING && !w->wish;
}

bool
worker_paused(const struct worker *w)
{
	return w->against & AGAINST_PAUSE;
}

bool
worker_has_begun_all(const struct worker *w)
{
	return w->max_jobs > 0 && w->started >= w->max_jobs;
}

/* The first reason decides the exit status. */
void
worker_stop(struct worker *w, int status)
{
	if (w->status == EX_OK)
		w->status = status;
	w->wish = true;
}
