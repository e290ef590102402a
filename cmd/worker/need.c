/* SPDX-License-Identifier: MIT */
/* See need.h. */
#include "message/declare.h"
#include "message/headers.h"
#include "tool/tool.h"
#include "worker/need.h"

/* The time allowed, after the broker cancels the consumer, to find out that the queue was deleted. */
enum { DELETION_MS = 1500 };
enum { MIN_EXPIRY_MS = 1000 };	/* the shortest x-expires that counting the queue (peers.h) can keep renewing */

enum probe_answer
need_auto_delete(struct worker *w, unsigned queue, bool ask)
{
	struct probe *p = &w->queues[queue].copies.probe;

	if (rmq_queue_type(w->mq, queue) == RMQ_QUEUE_QUORUM || declare_options.exclusive || w->queues->temporary)
		return PROBE_NO;
	return ask ? probe_ask(p, PROBE_AUTO_DELETE) : p->answers[PROBE_AUTO_DELETE];
}

/*
 * True if half of the queue's x-expires has passed without a subscription.  A paused single active consumer would block
 * a standby, which a quorum queue does not report, so the worker subscribes only briefly to renew the queue.
 */
static bool
renewal_is_due(struct worker *w, unsigned queue, int64_t now)
{
	struct worker_queue *q = &w->queues[queue];

	if (rmq_window(w->mq, queue).subscribed)
		q->pause.subscribed_at = now;
	return now - q->pause.subscribed_at > headers_number(q->copies.probe.arguments, "x-expires", INT64_MAX) / 2;
}

static enum admission_need
while_paused(struct worker *w, unsigned queue, enum admission_need by_peers, int64_t now)
{
	struct worker_queue *q = &w->queues[queue];
	enum probe_answer expires = probe_ask(&q->copies.probe, PROBE_EXPIRES);
	bool single = q->copies.probe.answers[PROBE_SINGLE_ACTIVE] == PROBE_YES;

	if (expires == PROBE_PENDING)
		return NEED_PENDING;
	if (need_auto_delete(w, queue, false) != PROBE_NO)
		return NEED_CONSUMER;
	if (expires == PROBE_UNKNOWN && rmq_table_has(declare_options.arguments, "x-expires"))
		expires = PROBE_YES;
	if (expires == PROBE_NO || (single && !renewal_is_due(w, queue, now)))
		return NEED_NONE;
	if (by_peers == NEED_CONSUMER && !q->peers.failed &&
	    headers_number(q->copies.probe.arguments, "x-expires", INT64_MAX) >= MIN_EXPIRY_MS) {
		if (rmq_queue_type(w->mq, queue) == RMQ_QUEUE_CLASSIC)
			return NEED_NONE;
		if (rmq_queue_type(w->mq, queue) == RMQ_QUEUE_UNKNOWN && !single)
			return NEED_CONSUMER;	/* while subscribed, admission.c asks for the queue's type */
	}
	if (by_peers == NEED_CONSUMER && !q->pause.reported)
		tool_warn(expires == PROBE_YES ? "keeping queue '%s' in use, as it would otherwise expire" :
		    "warning: cannot tell whether queue '%s' expires without a consumer; if it does, give its "
		    "x-expires to --arg", q->name);
	q->pause.reported |= by_peers == NEED_CONSUMER;
	return expires == PROBE_YES ? by_peers : NEED_NONE;
}

/* A single active consumer stays subscribed, because its successor would overtake the requeued messages. */
static enum admission_need
while_unhealthy(struct worker *w, unsigned queue, enum admission_need by_peers)
{
	enum probe_answer single;

	if (by_peers != NEED_NONE)
		return by_peers;
	if ((single = probe_ask(&w->queues[queue].copies.probe, PROBE_SINGLE_ACTIVE)) == PROBE_PENDING)
		return NEED_PENDING;
	return single == PROBE_YES || need_auto_delete(w, queue, false) != PROBE_NO ? NEED_CONSUMER : NEED_NONE;
}

/*
 * The decision is put off while the queue is or may be deleted, as somebody may be replacing it.  A declaration to
 * probe it could then create it, and a subscription would fail and end the worker.
 */
static enum admission_need
while_suspended(struct worker *w, unsigned queue, int64_t now)
{
	enum admission_peers peers = peers_seen(w, queue);
	enum admission_need by_peers = peers == PEERS_SOME ? NEED_NONE :
	    peers == PEERS_PENDING ? NEED_PENDING : NEED_CONSUMER;

	if (declare_options.exclusive || w->queues->temporary)
		return w->admission.paused && !rmq_table_has(declare_options.arguments, "x-expires") ? NEED_NONE :
		    NEED_CONSUMER;
	if (w->queues[queue].peers.missing || now < w->taken_back_at + DELETION_MS ||
	    (peers == PEERS_PENDING && !rmq_window(w->mq, queue).subscribed))
		return NEED_PENDING;
	return w->admission.paused ? while_paused(w, queue, by_peers, now) : while_unhealthy(w, queue, by_peers);
}

/* The count of other consumers is discarded when the worker cancels or subscribes, as it could be off by one. */
enum admission_need
need_update(struct worker *w, unsigned queue, const struct admission_facts *f)
{
	const struct admission *a = &w->admission;
	struct worker_queue *q = &w->queues[queue];
	enum admission_need need = NEED_NONE;
	bool excluded = false;

	if (admission_suspended(a) && !a->config.ordered && !f->stopping) {
		need = f->ready ? while_suspended(w, queue, f->now) : NEED_PENDING;
		excluded = need == NEED_PENDING ? q->excluded || a->state > ADMISSION_OPEN : need == NEED_NONE;
	}
	if (excluded != q->excluded)
		peers_forget(w, queue);
	q->excluded = excluded;
	return need;
}
