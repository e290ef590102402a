/* SPDX-License-Identifier: MIT */
/*
 * Handles messages that the broker returns because their queue is temporarily down, or their binding is new.
 *
 * With Mnesia, a classic queue whose node is down is left out of routing, so its messages are returned as if it had
 * been deleted.  If this session has seen the queue, such a message is retried like a nacked one, until a passive
 * declare shows that the queue is gone.  A reconnect, or a message that the queue takes, starts that afresh.
 *
 * With Mnesia, the broker also confirms a binding at once if another client is still creating it, and routes by it only
 * later.  A message to an exchange that this session has bound a queue to is therefore retried too.  If the binding
 * was removed instead, the message ends as nacked, unless limits.c reconnects first, which creates the binding again.
 */
#include <string.h>

#include "session/record.h"
#include "session/session.h"

enum { LIMIT_MS = 10000 };	/* the time limit for the reply to the passive declare */

static struct step *
queue_of(const struct rmq *mq, const struct record *r)
{
	struct rmq_event address = publisher_return_event(&mq->publisher, r);

	return address.exchange.len == 0 ? steps_find_queue(mq, address.routing_key) : NULL;
}

static bool
has_own_binding(const struct rmq *mq, const struct record *r)
{
	struct rmq_bytes exchange = publisher_return_event(&mq->publisher, r).exchange;
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->request.kind == STEP_BIND && s->request.queue != NULL && !step_is_skipped(s) &&
		    rmq_bytes_equal(rmq_bytes(s->request.exchange), exchange))
			return true;
	return false;
}

void
absent_returned(struct rmq *mq, struct record *r)
{
	const struct step *s = queue_of(mq, r);

	if (mq->publisher.nack_limit == RMQ_NO_RETRY)
		return;
	if (has_own_binding(mq, r))
		r->flags |= RECORD_ABSENT;
	if (s == NULL || s->attempt.deleted || !inspect_possible(mq))
		return;
	if (strpbrk(s->request.queue, "\r\n") != NULL)
		return;		/* the broker strips line breaks from a declared name, so it found another queue */
	r->flags |= RECORD_ABSENT;
	if (!inspect_busy(mq))
		inspect_queue(mq, &mq->publisher, INSPECT_DECLARE, s->request.queue, LIMIT_MS);
}

void
absent_inspected(struct rmq *mq)
{
	const struct inspect_result *r = inspect_take(mq, &mq->publisher);
	struct step *s = r != NULL ? steps_find_queue(mq, rmq_bytes(mq->inspection.queue)) : NULL;

	if (s != NULL && r->code != 0 && !r->outage)
		s->attempt.deleted = true;
}

/* A message that is confirmed without a return shows that its queue exists again. */
void
absent_acked(struct rmq *mq, uint64_t tag, bool multiple)
{
	const struct publisher *p = &mq->publisher;
	uint64_t end = tag == 0 ? p->unsent : p->tag_base + tag;
	struct step *s;

	if (end <= p->first || end > p->unsent)
		return;
	TAILQ_FOREACH(s, &mq->steps, next)
		for (uint64_t i = multiple ? p->first : end - 1; s->attempt.deleted && i < end; i++)
			if (!(record_at(p, i)->flags & (RECORD_DONE | RECORD_RETURNED)))
				s->attempt.deleted = queue_of(mq, record_at(p, i)) != s;
}
