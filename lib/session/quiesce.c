/* SPDX-License-Identifier: MIT */
/* See session/quiesce.h. */
#include <string.h>

#include "session/session.h"

enum { IN_FLIGHT_MS = 100 };

bool
quiesce_settle(struct rmq *mq, const struct settlement *s)
{
	struct quiesce *q = &mq->quiesce;

	if (q->until != 0)
		return rmq_buffer_add(&q->deferred, s, sizeof *s) || session_no_memory(mq);
	linger_count(mq);
	q->settled_at = rmq_now();
	if (s->requeue)
		q->requeued_at = q->settled_at;
	if (s->id == AMQP_BASIC_ACK_METHOD)
		return session_put(mq, s->id, &(amqp_basic_ack_t){ s->tag, s->multiple });
	if (s->id == AMQP_BASIC_NACK_METHOD)
		return session_put(mq, s->id, &(amqp_basic_nack_t){ s->tag, s->multiple, s->requeue });
	return session_put(mq, s->id, &(amqp_basic_reject_t){ s->tag, s->requeue });
}

/* A queue delivers requeued messages first, so after a first delivery only our own requeues can follow. */
static bool
expects_redelivery(const struct rmq *mq, bool requeued)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_CONSUME && s->done && !s->skipped && !s->no_ack && !browse_uses_get(s) &&
		    (requeued || s->redelivering))
			return true;
	return false;
}

bool
quiesce_delays(struct rmq *mq, bool stop)
{
	struct quiesce *q = &mq->quiesce;
	int64_t now = rmq_now(), span = IN_FLIGHT_MS + 2 * rmq_answer_time(mq);

	if (q->until == 0 && mq->state == SESSION_READY && q->settled_at != 0 && now < q->settled_at + span &&
	    rmq_parse_version(mq->connection.server_version) < RMQ_VERSION(4, 3) &&
	    expects_redelivery(mq, q->requeued_at != 0 && now < q->requeued_at + span))
		q->until = q->settled_at + span;
	q->stop = q->until != 0 && (q->stop || stop);
	return q->until != 0;
}

bool
quiesce_end(struct rmq *mq)
{
	bool stop = mq->quiesce.stop;

	mq->quiesce = (struct quiesce){ .deferred = mq->quiesce.deferred };
	return stop;
}

void
quiesce_release(struct rmq *mq)
{
	struct rmq_buffer *deferred = &mq->quiesce.deferred;
	struct settlement s;

	for (size_t at = 0; at < deferred->len && mq->state == SESSION_READY; at += sizeof s) {
		memcpy(&s, deferred->data + at, sizeof s);
		quiesce_settle(mq, &s);
	}
	deferred->len = 0;
}

void
quiesce_reset(struct rmq *mq)
{
	if (quiesce_end(mq))
		mq->stopping = true;
	rmq_buffer_free(&mq->quiesce.deferred);
}
