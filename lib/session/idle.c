/* SPDX-License-Identifier: MIT */
/* See idle.h. */
#include <string.h>

#include "session/session.h"

#define DIRECT_REPLY_TO "amq.rabbitmq.reply-to"

enum {
	INTERVAL_MS = 15000,
	LIMIT_MS = 10000,	/* for the reply */
	ACK_MS = 1000,		/* for an ack to reach its queue, so that basic.get does not overtake it */
	MAX_FAILURES = 2	/* one may be an election, or a busy moment */
};

/* The binding of a server-named queue, or NULL. */
static const struct step *
own_binding(const struct rmq *mq)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_BIND && s->queue == NULL && s->destination == NULL)
			break;
	return s;
}

/* The server-named queue of a publishing session carries only requests or replies; it is not worth the load. */
static bool
is_checked(const struct rmq *mq, const struct step *s)
{
	if (s->kind != STEP_CONSUME || !s->done || s->skipped || s->check.denied || browse_uses_get(s))
		return false;
	if (s->queue == NULL)
		return !mq->config.confirm && own_binding(mq) != NULL;
	return strcmp(s->queue, DIRECT_REPLY_TO) != 0;
}

/* The queues take turns, but one that has failed is checked again.  NULL: there is none. */
static struct step *
next_step(const struct rmq *mq)
{
	struct step *last = mq->idle.step, *s;

	if (last != NULL && last->check.failures > 0 && is_checked(mq, last))
		return last;
	for (s = last != NULL ? TAILQ_NEXT(last, next) : NULL; s != NULL; s = TAILQ_NEXT(s, next))
		if (is_checked(mq, s))
			return s;
	TAILQ_FOREACH(s, &mq->steps, next)
		if (is_checked(mq, s))
			break;
	return s;
}

static int64_t
later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

int64_t
idle_deadline(const struct rmq *mq)
{
	if (mq->state != SESSION_READY || mq->nconsumers == 0 || mq->stopping || mq->closing ||
	    !inspect_possible(mq) || inspect_busy(mq))
		return SESSION_NEVER;
	return later(later(mq->ready_at, mq->delivered_at), mq->idle.checked_at) + INTERVAL_MS;
}

/* With deliveries unacknowledged there is no basic.get: during an election it closes the connection. */
static enum inspect_request
choose_request(const struct rmq *mq, const struct step *s, int64_t now)
{
	enum rmq_queue_type type = subscription_type(s);

	if (s->queue == NULL)
		return INSPECT_BIND;
	if (type == RMQ_QUEUE_UNKNOWN)
		return INSPECT_TYPE;
	if (type == RMQ_QUEUE_QUORUM && !s->check.no_get && now - mq->idle.held_at >= ACK_MS)
		return INSPECT_GET;
	return INSPECT_DECLARE;
}

static void
ask(struct rmq *mq, struct step *s, int64_t now)
{
	struct idle *idle = &mq->idle;

	idle->step = s;
	idle->asked = choose_request(mq, s, now);
	if (idle->asked == INSPECT_BIND)
		inspect_binding(mq, idle, own_binding(mq), LIMIT_MS);
	else
		inspect_queue(mq, idle, idle->asked, s->queue, LIMIT_MS);
}

/* A consumer is not idle if its prefetch is used up, or if deliveries wait for the caller. */
void
idle_timer(struct rmq *mq, int64_t now, bool unread)
{
	struct step *s;

	if (mq->held.count > 0)
		mq->idle.held_at = now;
	if (now < idle_deadline(mq))
		return;
	mq->idle.checked_at = now;
	if (unread || session_blocked(mq) || (mq->held.count > 0 && mq->held.count >= subscription_prefetch(mq)))
		return;
	if ((s = next_step(mq)) != NULL)
		ask(mq, s, now);
}

static bool
passed(struct step *s, enum inspect_request asked, const struct inspect_result *r)
{
	enum rmq_queue_type type = subscription_type(s);

	if (r->code == AMQP_ACCESS_REFUSED)
		return s->check.denied = true;
	if (asked == INSPECT_GET && r->code == AMQP_RESOURCE_LOCKED)
		return s->check.no_get = true;
	if (r->code != 0)
		return false;
	if (asked == INSPECT_DECLARE)
		return r->consumers > 0 || type == RMQ_QUEUE_STREAM || type == RMQ_QUEUE_HIDDEN;
	return r->messages == 0;
}

void
idle_inspected(struct rmq *mq)
{
	struct idle *idle = &mq->idle;
	const struct inspect_result *r = inspect_take(mq, idle);
	struct step *s = idle->step;

	if (r == NULL || mq->stopping || mq->closing)
		return;
	if (idle->asked == INSPECT_TYPE && r->type != RMQ_QUEUE_UNKNOWN) {
		s->check.type = r->type;
		ask(mq, s, rmq_now());
	} else if (passed(s, idle->asked, r) || mq->delivered_at > idle->checked_at) {
		s->check.failures = 0;
	} else if (++s->check.failures >= MAX_FAILURES) {
		connection_down(&mq->connection, RMQ_UNAVAILABLE, 0,
		    "queue '%s' no longer knows this consumer: it has no leader, or %s is cut off from its cluster",
		    subscription_queue(mq, s), mq->connection.peer);
	}
}

void
idle_reset(struct rmq *mq)
{
	struct step *s;

	inspect_abandon(mq, &mq->idle);
	TAILQ_FOREACH(s, &mq->steps, next)
		s->check = (struct queue_check){ 0 };
}
