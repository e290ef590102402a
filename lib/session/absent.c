/* SPDX-License-Identifier: MIT */
/*
 * Handles messages that the broker returns because their queue is temporarily down.
 *
 * With Mnesia, a classic queue whose node is down is left out of routing, so its messages are returned as if it had
 * been deleted.  If this session has seen the queue, such a message is retried like a nacked one, until a passive
 * declare shows that the queue is gone.
 */
#include <string.h>

#include "session/record.h"
#include "session/session.h"

enum { LIMIT_MS = 10000 };	/* the time limit for the reply to the passive declare */

void
absent_returned(struct rmq *mq, struct record *r)
{
	struct rmq_event address = publisher_return_event(&mq->publisher, r);
	const struct step *s = address.exchange.len == 0 ? steps_find_queue(mq, address.routing_key) : NULL;

	if (s == NULL || s->history.deleted || mq->publisher.nack_limit == RMQ_NO_RETRY || !inspect_possible(mq))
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
		s->history.deleted = true;
}
