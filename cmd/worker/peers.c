/* SPDX-License-Identifier: MIT */
/* See peers.h. */
#include <stdlib.h>

#include "loop/status.h"
#include "message/declare.h"
#include "worker/worker.h"

enum { RECOUNT_MS = 400, JITTER_MS = 200, REFUSED_MS = 10 * 1000 };

/*
 * The main connection does not count if the broker might refuse, which would close the channel.  No count is made while
 * the subscription changes, as the worker would count itself.  Two workers may each cancel in favour of the other; the
 * jitter makes that rare, and the next count ends it.
 */
int64_t
peers_count(struct worker *w, unsigned queue, int64_t now)
{
	struct worker_queue *q = &w->queues[queue];
	struct peers *p = &q->peers;

	if (q->temporary || p->cookie != 0 || !w->link.up || rmq_window(w->mq, queue).pending)
		return -1;
	if (p->count_at == 0)
		p->count_at = now + arc4random_uniform(JITTER_MS);
	if (now < p->count_at)
		return p->count_at;
	if ((p->separate = admission_suspended(&w->admission))) {
		if (w->peers_mq == NULL)
			w->peers_mq = provision_connect(w->config);
		p->cookie = rmq_look_at_queue(w->peers_mq, q->name);
	} else if (declare_how(q->name, RMQ_FIND) != RMQ_ASSUME) {
		p->cookie = rmq_look_at_queue(w->mq, q->name);
	} else if (p->seen != PEERS_UNKNOWN) {
		p->seen = PEERS_UNKNOWN;
		return now;
	}
	return -1;
}

void
peers_answered(struct worker *w, const struct rmq_event *e, bool separate)
{
	for (unsigned i = 0; i < w->nqueues; i++) {
		uint32_t others = e->others - (separate && e->others > 0 && rmq_window(w->mq, i).subscribed);
		struct peers *p = &w->queues[i].peers;

		if (e->cookie != p->cookie || separate != p->separate)
			continue;
		p->cookie = 0;
		p->count_at = rmq_now() + (e->code != 0 ? REFUSED_MS : RECOUNT_MS) + arc4random_uniform(JITTER_MS);
		p->seen = e->count != RMQ_COUNT_EXACT ? PEERS_UNKNOWN : others > 0 ? PEERS_SOME : PEERS_NONE;
		p->only_own = p->seen == PEERS_SOME && others <= rmq_cancelled_subscriptions(w->mq, i);
		p->missing = e->code == REPLY_NOT_FOUND;
		p->failed = e->code != 0;
		p->backlog = e->count == RMQ_COUNT_EXACT && e->messages > 0;
	}
}

void
peers_run(struct worker *w)
{
	struct rmq_event e = { 0 };
	struct worker_queue *q;

	if (w->peers_mq == NULL)
		return;
	if (!admission_suspended(&w->admission) || shutdown_requested(&w->shutdown))
		rmq_close(w->peers_mq);
	while (e.type != RMQ_CLOSED && rmq_next(w->peers_mq, &e))
		if (e.type == RMQ_ANSWERED)
			peers_answered(w, &e, true);
	if (e.type != RMQ_CLOSED && !rmq_failed(w->peers_mq))
		return;
	QUEUES_FOREACH(q, w)
		q->peers = e.type == RMQ_CLOSED ? (struct peers){ 0 } :
		    (struct peers){ .seen = PEERS_UNKNOWN, .failed = true, .count_at = rmq_now() + REFUSED_MS };
	rmq_free(w->peers_mq);
	w->peers_mq = NULL;
}

void
peers_forget(struct worker *w, unsigned queue)
{
	w->queues[queue].peers = (struct peers){ 0 };
}

enum admission_peers
peers_seen(const struct worker *w, unsigned queue)
{
	const struct worker_queue *q = &w->queues[queue];

	if (q->temporary || (q->peers.only_own && rmq_queue_type(w->mq, queue) == RMQ_QUEUE_QUORUM))
		return PEERS_NONE;
	return q->peers.seen;
}

bool
peers_allow_fetch(const struct worker *w, unsigned queue)
{
	enum admission_peers seen = peers_seen(w, queue);

	return w->queues[queue].peers.backlog || seen == PEERS_NONE || seen == PEERS_UNKNOWN;
}

bool
peers_idle(const struct worker *w, unsigned queue)
{
	enum rmq_queue_type type = rmq_queue_type(w->mq, queue);

	return (type == RMQ_QUEUE_CLASSIC || type == RMQ_QUEUE_QUORUM) && !w->queues[queue].peers.backlog &&
	    peers_seen(w, queue) == PEERS_SOME;
}
