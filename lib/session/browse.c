/* SPDX-License-Identifier: MIT */
/*
 * Browsing: reading a queue without the side effects of a subscription.
 *
 * A consumer triggers auto-delete when it leaves, and gets nothing behind a single active consumer.  basic.get has
 * neither problem, but suits classic queues only: a quorum queue syncs its log for each one and requeues the messages
 * in random order, and a stream closes the connection.  Neither of these types can be auto-delete.
 *
 * AMQP has no method that returns the queue type.  So the first attempt is a subscription with a stream offset: a
 * stream accepts it, and for other queues RabbitMQ names the type in its refusal, before any consumer exists.  This
 * needs only the read permission.  With a broker that ignores the argument, the result is an ordinary consumer.
 */
#include <string.h>

#include "session/session.h"

enum { MAX_IN_FLIGHT = 512 };	/* pipelined basic.get requests per queue */

bool
browse_uses_get(const struct step *s)
{
	return (s->browse.type == RMQ_QUEUE_CLASSIC || s->browse.type == RMQ_QUEUE_NOT_STREAM) &&
	    !s->browse.may_subscribe;
}

void
browse_reset(struct step *s, bool connection_lost)
{
	struct browse *b = &s->browse;

	held_clear(&b->unsettled);
	b->in_flight = 0;
	b->ready = 1;
	if (connection_lost && b->enabled) {
		s->probing = true;
		b->type = RMQ_QUEUE_UNKNOWN;
	}
}

static bool
wants_more(const struct step *s)
{
	const struct browse *b = &s->browse;

	return b->in_flight < b->ready && b->in_flight < MAX_IN_FLIGHT &&
	    (s->prefetch == 0 || b->in_flight + b->unsettled.count < s->prefetch);
}

static void
request(struct rmq *mq, struct step *s)
{
	amqp_basic_get_t get = { .queue = text_to_amqp(subscription_queue(mq, s)) };

	if (s->browse.in_flight > MAX_IN_FLIGHT / 2)
		return;		/* refill in batches, to save writes */
	while (wants_more(s) && awaited_ask(mq, AMQP_BASIC_GET_METHOD, &get, s))
		s->browse.in_flight++;
}

void
browse_request(struct rmq *mq)
{
	struct step *s;

	if (mq->state != SESSION_READY || mq->stopping || mq->closing)
		return;
	TAILQ_FOREACH(s, &mq->steps, next)
		if (browse_uses_get(s) && !s->skipped)
			request(mq, s);
}

struct step *
browse_answered(struct rmq *mq, const amqp_basic_get_ok_t *ok)
{
	struct awaited *a = awaited_now(mq, AMQP_BASIC_GET_OK_METHOD);
	struct step *s;

	if (a == NULL) {
		session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: unexpected method %u.%u", AMQP_BASIC_CLASS,
		    (ok != NULL ? AMQP_BASIC_GET_OK_METHOD : AMQP_BASIC_GET_EMPTY_METHOD) & 0xffff);
		return NULL;
	}
	s = awaited_take(mq, a).step;
	s->browse.in_flight--;
	s->browse.ready = ok != NULL ? ok->message_count : 0;
	if (ok == NULL || held_add(&s->browse.unsettled, ok->delivery_tag))
		return s;
	session_no_memory(mq);
	return NULL;
}

void
browse_settled(struct rmq *mq, uint64_t tag, bool all_before)
{
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (browse_uses_get(s))
			held_settle(&s->browse.unsettled, tag, all_before);
}

static bool
reads_queue(const struct rmq *mq, const struct step *s, amqp_bytes_t queue)
{
	const char *name = subscription_queue(mq, s);

	return queue.len > 0 && strlen(name) == queue.len && memcmp(name, queue.bytes, queue.len) == 0;
}

uint32_t
browse_counted(struct rmq *mq, const amqp_queue_declare_ok_t *counts)
{
	struct step *s;
	uint32_t browsers = 0;

	TAILQ_FOREACH(s, &mq->steps, next) {
		if (!browse_uses_get(s) || !reads_queue(mq, s, counts->queue))
			continue;
		s->browse.ready = counts->message_count;
		browsers++;
	}
	return browsers;
}

enum rmq_queue_type
rmq_queue_type(const struct rmq *mq, unsigned consumer)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->kind == STEP_CONSUME && s->consumer == consumer)
			return s->browse.type;
	return RMQ_QUEUE_UNKNOWN;
}
