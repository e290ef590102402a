/* SPDX-License-Identifier: MIT */
/* See parking.h. */
#include <stdlib.h>

#include "session/session.h"

enum { TAG_BITS = 48, PARK_FROM = 500 };

void
parking_init(struct rmq *mq)
{
	mq->parking = (struct parking){ .current.channel = CHANNEL, .limit = SIZE_MAX };
}

/* The epoch in its high bits puts a void tag outside the valid ones. */
void
parking_reset(struct rmq *mq)
{
	struct parking *p = &mq->parking;
	uint64_t base = (uint64_t)mq->epoch << TAG_BITS;

	free(p->parked);
	*p = (struct parking){ .current = { CHANNEL, base, base }, .limit = p->limit };
}

/* A user's channel limit is not announced, and exceeding it closes the connection. */
void
parking_lost(struct rmq *mq, const struct rmq_error *e)
{
	if (mq->parking.count > 0 && e->refusal.kind == RMQ_REFUSAL_LIMIT)
		mq->parking.limit = mq->parking.count > 2 ? mq->parking.count - 2 : 0;
}

static uint16_t
next_channel(const struct parking *p)
{
	return (uint16_t)(p->current.channel == CHANNEL ? INSPECT_CHANNEL + 1 : p->current.channel + 1);
}

bool
parking_resume(struct rmq *mq)
{
	struct parking *p = &mq->parking;
	bool browses = false;
	size_t unsettled = 0;
	struct consumer *c;

	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL; i++) {
		struct consumer_status status = consumer_status(c);

		browses = browses || status.browses;
		unsettled += consumer_window(c).unsettled;
		p->requeues = i == 0 && status.browses && consumer_type(c) == RMQ_QUEUE_QUORUM;
	}
	p->due = browses && !mq->config.confirm && unsettled >= PARK_FROM * (p->count + 1) && p->count < p->limit &&
	    next_channel(p) != 0 && next_channel(p) <= mq->connection.channel_max;
	return p->due;
}

void
parking_run(struct rmq *mq)
{
	struct parking *p = &mq->parking;
	struct tag_range *parked;

	if (!p->due || mq->state != SESSION_READY || mq->nawaited > 0)
		return;
	p->due = false;
	if (mq->closing || consumers_stopping(mq->consumers))
		return;
	if ((parked = reallocarray(p->parked, p->count + 1, sizeof *parked)) == NULL) {
		session_no_memory(mq);
		return;
	}
	p->parked = parked;
	p->parked[p->count++] = p->current;
	p->current = (struct tag_range){ next_channel(p), p->current.last, p->current.last };
	mq->opened_at = rmq_now();
	if (awaited_ask(mq, AMQP_CHANNEL_OPEN_METHOD, &(amqp_channel_open_t){ 0 }, NULL))
		consumers_subscribe(mq->consumers);
}

/* The broker has nothing to say on a parked channel, except that it takes the deliveries back. */
bool
parking_frame(struct rmq *mq, const struct frame *f)
{
	const struct parking *p = &mq->parking;

	if (p->count == 0 || f->channel == INSPECT_CHANNEL || f->channel > p->current.channel)
		return false;
	if (mq->state != SESSION_LEAVING) {
		connection_down(&mq->connection, RMQ_UNAVAILABLE, 0,
		    "the broker took back messages that were held too long");
		mq->connection.error.refusal.kind = RMQ_REFUSAL_ACK_TIMEOUT;
	}
	return true;
}

uint64_t
parking_tag(struct rmq *mq, uint64_t broker_tag)
{
	struct tag_range *r = &mq->parking.current;

	if (broker_tag <= r->last - r->base || broker_tag >> (TAG_BITS - 1) != 0)
		return session_fail(mq, RMQ_PROTOCOL, 0, "protocol error: a delivery with tag %llu after %llu",
		    (unsigned long long)broker_tag, (unsigned long long)(r->last - r->base));
	return r->last = r->base + broker_tag;
}

static const struct tag_range *
find_range(const struct parking *p, uint64_t tag)
{
	const struct tag_range *r = &p->current;

	for (size_t i = p->count; i > 0 && tag <= r->base; i--)
		r = &p->parked[i - 1];
	return r;
}

uint64_t
parking_last_tag(const struct rmq *mq, uint64_t tag)
{
	const struct tag_range *r = find_range(&mq->parking, tag);

	return tag > r->base ? r->last : 0;
}

bool
parking_settle(struct rmq *mq, const struct settlement *s)
{
	const struct tag_range *r = find_range(&mq->parking, s->tag);
	uint64_t tag = s->tag - r->base;
	struct connection *c = &mq->connection;

	if (s->id == AMQP_BASIC_ACK_METHOD)
		return connection_put(c, r->channel, s->id, &(amqp_basic_ack_t){ tag, s->multiple });
	if (s->id == AMQP_BASIC_REJECT_METHOD)
		return connection_put(c, r->channel, s->id, &(amqp_basic_reject_t){ tag, s->requeue });
	if (mq->parking.requeues && s->multiple && s->requeue)
		return mq->parking.withheld = true;
	return connection_put(c, r->channel, s->id, &(amqp_basic_nack_t){ tag, s->multiple, s->requeue });
}

static void
requeue_all(struct rmq *mq, uint16_t channel)
{
	if (mq->parking.requeues)
		connection_put(&mq->connection, channel, AMQP_BASIC_NACK_METHOD, &(amqp_basic_nack_t){ 0, 1, 1 });
}

void
parking_flush(struct rmq *mq)
{
	const struct parking *p = &mq->parking;

	if (!p->withheld || mq->state != SESSION_READY)
		return;
	for (size_t i = 0; i < p->count; i++)
		requeue_all(mq, p->parked[i].channel);
	requeue_all(mq, p->current.channel);
}

void
parking_requeue(struct rmq *mq)
{
	requeue_all(mq, session_channel(mq));
}

bool
parking_closed(struct rmq *mq)
{
	return mq->parking.closed++ < mq->parking.count;
}
