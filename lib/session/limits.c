/* SPDX-License-Identifier: MIT */
/* The time that the broker has to confirm, to take records again, to be ready. */
#include "session/session.h"

enum { STREAK_FRAMES = 3, STREAK_MS = 1000, STREAK_DOUBLINGS = 5, SLOW_STREAK_MS = 20000, RECONNECT_MS = 5000 };

/* A publisher of whom all is settled waits for nothing, and no limit of time is for that. */
bool
limits_matter(const struct rmq *mq)
{
	return !mq->config.confirm || consume_any(mq) || mq->orders != NULL || mq->publisher.counts.unsettled > 0;
}

void
limits_await_recovery(struct rmq *mq, enum movement_wait wait)
{
	if (!movement_is_waiting(&mq->movement, wait) && limits_matter(mq))
		movement_start(&mq->movement, wait, rmq_now(), mq->config.retry_limit);
}

void
limits_await_confirm(struct rmq *mq)
{
	if (publisher_awaits_confirm(&mq->publisher))
		movement_start(&mq->movement, WAIT_CONFIRM, rmq_now(), mq->config.reply_limit);
	else
		movement_end(&mq->movement, WAIT_CONFIRM);
}

/* What had nothing to do has its time from now on.  Replacing a channel is no outage, so ready_at is kept then. */
void
limits_accepted(struct rmq *mq)
{
	if (mq->was_ready && mq->state < SESSION_READY && mq->ready_at == SESSION_NEVER)
		limits_await_recovery(mq, WAIT_READY);
	if (mq->blocked_told)
		limits_await_recovery(mq, WAIT_UNBLOCK);
}

/* Only a confirm, or a refusal, proves to a publisher that it got anywhere after a loss. */
void
limits_confirmed(struct rmq *mq)
{
	movement_end(&mq->movement, WAIT_READY);
	movement_end(&mq->movement, WAIT_UNBLOCK);
	if (mq->blocked_told)
		limits_await_recovery(mq, WAIT_UNBLOCK);
	limits_await_confirm(mq);
}

/* Counts a nack.  Time in which nothing is in flight, such as a pause before a retry, is not the broker's delay. */
static bool
nacks_are_slow(struct nack_streak *n, bool in_flight)
{
	int64_t elapsed_ms = n->busy_frames > 0 ? rmq_now() - n->busy_since : 0;

	n->busy_since = rmq_now() - elapsed_ms;
	n->busy_frames = in_flight ? n->busy_frames + 1 : 0;
	return elapsed_ms >= SLOW_STREAK_MS && elapsed_ms / STREAK_MS > (int64_t)n->busy_frames;
}

/*
 * A channel that has lost sight of a quorum queue's leader can nack for ever, while a new one succeeds; so can a node
 * that is cut off.  A full queue looks the same, so the intervals grow.  With nothing in flight, reconnecting
 * duplicates nothing.  A channel that blocks for seconds on each message never gets that far, so a long streak of
 * less than one nack a second is ended with messages in flight.  A session that has no time to reconnect stays.
 */
void
limits_outcome(struct rmq *mq, bool ack)
{
	struct nack_streak *n = &mq->nacks;
	int64_t elapsed_ms, limit = mq->config.retry_limit;
	bool slow;

	limits_confirmed(mq);
	if (ack) {
		*n = (struct nack_streak){ 0 };
		movement_confirmed(&mq->movement);
		return;
	}
	if (n->frames++ == 0)
		n->since = rmq_now();
	elapsed_ms = rmq_now() - n->since;
	slow = nacks_are_slow(n, publisher_awaits_confirm(&mq->publisher));
	if (n->frames < STREAK_FRAMES || elapsed_ms < STREAK_MS << n->reconnects ||
	    (publisher_awaits_confirm(&mq->publisher) && !slow) || mq->state != SESSION_READY ||
	    consume_any(mq) || mq->orders != NULL || mq->config.socket > 0 || (limit >= 0 && limit < RECONNECT_MS))
		return;
	*n = (struct nack_streak){ .frames = 1, .since = rmq_now(), .reconnecting = true,
	    .reconnects = n->reconnects < STREAK_DOUBLINGS ? n->reconnects + 1 : STREAK_DOUBLINGS };
	mq->lacks_confirm = true;
	connection_down(&mq->connection, RMQ_UNAVAILABLE, 0,
	    "%s refuses every message: a queue is full, or its node is down", mq->connection.peer);
}

/* Between two alarms there must be a confirm, else they have the time of one. */
void
limits_block(struct rmq *mq)
{
	if (mq->blocked_told) {
		limits_await_recovery(mq, WAIT_UNBLOCK);
		return;
	}
	if (mq->publisher.counts.unsettled == 0)
		movement_end(&mq->movement, WAIT_UNBLOCK);
	limits_await_confirm(mq);
}
