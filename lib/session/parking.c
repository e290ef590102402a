/* SPDX-License-Identifier: MIT */
/* See parking.h. */
#include <stdlib.h>

#include "session/session.h"

enum { TAG_BITS = 48, PARK_FROM = 1000, MAX_PAGES = 24, FIRST_SPARE = INSPECT_CHANNEL + 1 };

void
parking_init(struct rmq *mq)
{
	mq->parking = (struct parking){ .current.channel = CHANNEL, .spare.limit = SIZE_MAX };
}

/* Each new channel's tags have a higher epoch in their top bits, so that the tags of a lost one are never valid. */
void
parking_reset(struct rmq *mq)
{
	struct parking *p = &mq->parking;
	uint64_t base = (uint64_t)mq->epoch << TAG_BITS;

	free(p->parked);
	*p = (struct parking){ .current = { CHANNEL, base, base }, .spare = p->spare };
}

/* After hitting a channel limit, use only half as many channels, and leave the rest to the user's other connections. */
void
parking_lost(struct rmq *mq, const struct rmq_error *e)
{
	struct spare_channels *s = &mq->parking.spare;

	if (s->requested > 0 && e->refusal.kind == RMQ_REFUSAL_LIMIT)
		s->limit = s->open / 2;
	s->requested = s->open = 0;
}

static bool
may_open(const struct rmq *mq)
{
	const struct spare_channels *s = &mq->parking.spare;

	return !mq->config.confirm && s->requested < s->limit &&
	    FIRST_SPARE + s->requested <= mq->connection.channel_max;
}

/* Opens spare channels in doubling batches: the broker counts them late, so one large batch could pass its limit. */
void
parking_subscribe(struct rmq *mq)
{
	struct spare_channels *s = &mq->parking.spare;

	if (s->open < s->requested || mq->deferred != NULL ||
	    (mq->state != SESSION_SETTING_UP && mq->state != SESSION_READY))
		return;
	while (s->requested < s->wanted && (s->requested == 0 || s->requested < 2 * s->open) && may_open(mq))
		connection_put(&mq->connection, (uint16_t)(FIRST_SPARE + s->requested++), AMQP_CHANNEL_OPEN_METHOD,
		    &(amqp_channel_open_t){ 0 });
	if (s->open == s->requested)
		consumers_subscribe(mq->consumers);
}

void
rmq_reserve_channels(struct rmq *mq, size_t count)
{
	mq->parking.spare.wanted = mq->parking.count + count;
}

bool
rmq_needs_channel(const struct rmq *mq)
{
	return mq->parking.pages >= MAX_PAGES && mq->parking.spare.requested == mq->parking.count && may_open(mq);
}

bool
parking_resume(struct rmq *mq)
{
	struct parking *p = &mq->parking;
	bool quorum = false;
	size_t unsettled = 0;
	struct consumer *c;

	for (size_t i = 0; (c = consumers_at(mq->consumers, i)) != NULL; i++) {
		unsettled += consumer_window(c).unsettled;
		quorum = quorum || consumer_type(c) == RMQ_QUEUE_QUORUM;
	}
	p->pages += quorum;
	p->due = p->count < p->spare.open && p->spare.open == p->spare.requested &&
	    (unsettled >= PARK_FROM * (p->count + 1) || p->pages > MAX_PAGES);
	p->requeues = p->requeues || (p->due && quorum && consumers_at(mq->consumers, 1) == NULL);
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
	p->parked[p->count] = p->current;
	p->current = (struct tag_range){ (uint16_t)(FIRST_SPARE + p->count++), p->current.last, p->current.last };
	p->pages = 0;
	consumers_subscribe(mq->consumers);
}

/* A frame on a channel that only holds deliveries can only mean that the broker has taken them back. */
bool
parking_frame(struct rmq *mq, const struct frame *f)
{
	struct parking *p = &mq->parking;

	if (p->spare.open < p->spare.requested && f->type == FRAME_METHOD &&
	    codec_method_id(f->payload) == AMQP_CHANNEL_OPEN_OK_METHOD) {
		p->spare.open++;
		parking_subscribe(mq);
		return true;
	}
	if (p->count == 0 || f->channel == INSPECT_CHANNEL || f->channel > p->current.channel)
		return false;
	if (mq->state != SESSION_LEAVING && (p->closed == 0 || f->channel > p->parked[p->closed - 1].channel)) {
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

bool
parking_holds_many(const struct rmq *mq)
{
	const struct ledger *l = consumers_ledger(mq->consumers);

	return mq->parking.count > 0 || (l != NULL && ledger_count(l) > PARK_FROM);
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
	for (size_t i = p->closed; i < p->count; i++)
		requeue_all(mq, p->parked[i].channel);
	requeue_all(mq, p->current.channel);
}

void
parking_requeue(struct rmq *mq)
{
	requeue_all(mq, session_channel(mq));
}

/* Closes channels instead of nacking, because a classic queue requeues in linear time then, and else in quadratic. */
void
rmq_release_before(struct rmq *mq, uint64_t tag)
{
	struct parking *p = &mq->parking;

	while (mq->state == SESSION_READY && p->closed < p->count && p->parked[p->closed].last < tag) {
		const struct tag_range *r = &p->parked[p->closed++];

		consumers_released(mq->consumers, r->last);
		connection_put(&mq->connection, r->channel, AMQP_CHANNEL_CLOSE_METHOD,
		    &(amqp_channel_close_t){ .reply_code = 200 });
	}
}

bool
parking_closed(struct rmq *mq)
{
	return mq->parking.closed++ < mq->parking.count;
}
