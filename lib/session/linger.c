/* SPDX-License-Identifier: MIT */
/* See session/linger.h. */
#include "session/session.h"

enum { SOFT_LIMIT = 32, IDLE_MS = 1000, COMMIT_MS = 200 };

static void
expire_burst(struct rmq *mq, int64_t now)
{
	if (mq->linger.cancelled != mq->stopping || now - mq->linger.last_at > IDLE_MS)
		mq->linger = (struct ack_burst){ .cancelled = mq->stopping };
}

void
linger_count(struct rmq *mq)
{
	expire_burst(mq, mq->timed_at);
	mq->linger.last_at = mq->timed_at;
	mq->linger.burst++;
}

/* The reply to basic.qos shows that the channel has read the whole burst. */
bool
linger_over(struct rmq *mq)
{
	struct ack_burst *l = &mq->linger;

	if (!l->asked) {
		expire_burst(mq, mq->timed_at);
		if (l->burst < SOFT_LIMIT)
			return true;
		l->asked = true;
		awaited_ask(mq, AMQP_BASIC_QOS_METHOD, &(amqp_basic_qos_t){ 0 }, NULL);
		return false;
	}
	if (l->until == 0)
		l->until = rmq_now() + COMMIT_MS;
	return rmq_now() >= l->until;
}

int64_t
linger_deadline(const struct rmq *mq)
{
	bool waiting = mq->linger.until != 0 && mq->state == SESSION_READY && mq->nawaited == 0;

	return waiting ? mq->linger.until : SESSION_NEVER;
}
