/* SPDX-License-Identifier: MIT */
/* See count.h. */
#include <stdio.h>
#include <string.h>

#include "session/session.h"

enum {
	SLOW_MS = 125,	/* a reply later than this plus a round trip may be the broker's 250 ms timeout */
	LIMIT_MS = 5000,		/* the limit for verifying a count; short, to leave time for another host */
	CONSUMER_LIMIT_MS = 15000	/* that limit in a consuming session, which has more to lose by reconnecting */
};

void
count_sent(struct rmq *mq, struct count *c)
{
	c->consumer = consumers_of_queue(mq->consumers, c->queue);
	c->sent_at = rmq_now();
	c->reported = c->repeat = false;
	c->asked = INSPECT_NONE;
}

static size_t
reduce(size_t n, size_t by, size_t least)
{
	if (n <= least)
		return n;
	return n - least > by ? n - by : least;
}

/*
 * Corrects a consumer count.  A quorum queue counts a cancelled subscription as a consumer until its deliveries are
 * settled, but a browsing consumer should count only once, and so should its lost connection.
 */
static uint32_t
without_held_pages(const struct rmq *mq, const struct count *c, size_t consumers)
{
	size_t running = c->consumer != NULL;
	const struct consumer *own;

	for (size_t i = 0; (own = consumers_at(mq->consumers, i)) != NULL; i++)
		if (strcmp(consumer_status(own).queue, c->queue) == 0) {
			consumers = reduce(consumers, consumer_held_pages(own, own != c->consumer), running);
			consumers = reduce(consumers, consumer_lost_pages(own), running + 1);
		}
	return (uint32_t)consumers;
}

void
count_is_next(const struct rmq *mq, struct count *c)
{
	if (c->sent_at < rmq_now() - mq->open_took)
		c->sent_at = rmq_now() - mq->open_took;
}

void
count_reported(struct rmq *mq, struct count *c, const amqp_queue_declare_ok_t *ok)
{
	c->reported = true;
	c->slow = rmq_now() - c->sent_at >= mq->open_took + SLOW_MS;
	c->messages = ok->message_count;
	c->consumers = without_held_pages(mq, c, ok->consumer_count);
	/* The broker strips line breaks from the name in a declaration, but not in other methods. */
	snprintf(c->queue, sizeof c->queue, "%.*s", RMQ_TEXT(bytes_from_amqp(ok->queue)));
	c->type = inspect_possible(mq) ? c->assumed_type : RMQ_QUEUE_UNKNOWN;
	if (c->consumer != NULL) {
		consumer_counted(c->consumer, c->messages, c->consumers);
		c->consumers += consumer_status(c->consumer).uses_get;
		c->type = consumer_type(c->consumer);
	}
	if (c->type == RMQ_QUEUE_UNKNOWN && !inspect_possible(mq))
		c->type = RMQ_QUEUE_HIDDEN;
}

static enum rmq_count
ask(struct rmq *mq, struct count *c, enum inspect_request request)
{
	if (!inspect_busy(mq)) {
		inspect_queue(mq, c, request, c->queue, consume_any(mq) ? CONSUMER_LIMIT_MS : LIMIT_MS);
		c->asked = request;
	} else if (request == INSPECT_GET && inspect_pipeline_get(mq, c, c->queue)) {
		c->asked = request;
	}
	return RMQ_COUNT_NONE;
}

/* Judges a count of zero consumers although this session is subscribed: the queue is a stream, or has no leader. */
static enum rmq_count
decide_subscribed(struct rmq *mq, struct count *c)
{
	bool blank = c->messages == 0;

	switch (c->type) {
	case RMQ_QUEUE_UNKNOWN:
		return blank && c->slow ? RMQ_COUNT_UNKNOWN : ask(mq, c, INSPECT_TYPE);
	case RMQ_QUEUE_STREAM:
		return RMQ_COUNT_STREAM;
	case RMQ_QUEUE_HIDDEN:
		return blank && c->slow ? RMQ_COUNT_UNKNOWN : RMQ_COUNT_STREAM;
	default:
		return blank ? RMQ_COUNT_UNKNOWN : RMQ_COUNT_EXACT;
	}
}

/* A subscription that was replaced, and is still counted for its late messages, is no other consumer. */
static enum rmq_count
decide_consumed(const struct rmq *mq, struct count *c)
{
	consumer_expect(c->consumer, rmq_declared_length(mq, c->queue));
	c->repeat = consumer_doubts_count(c->consumer, c->messages, c->consumers);
	if (c->repeat)
		return RMQ_COUNT_NONE;
	if (consumer_window(c->consumer).lags_since != 0 && c->consumers > 1)
		c->consumers--;
	return RMQ_COUNT_EXACT;
}

/*
 * Verifies a count of zero messages, usually with basic.get.  That requeues a message that has just arrived, so it is
 * avoided where one is likely: after a timeout, and on a classic queue with consumers.  Without a leader it closes the
 * connection, so it is also avoided while deliveries are unacknowledged.  The type is probed only where it matters, as
 * the broker logs each probe as an error.
 */
static enum rmq_count
decide_zero(struct rmq *mq, struct count *c)
{
	if (c->consumers == 0 && c->slow)
		return RMQ_COUNT_UNKNOWN;
	if (c->type == RMQ_QUEUE_STREAM)
		return RMQ_COUNT_STREAM;
	if (c->type == RMQ_QUEUE_CLASSIC || c->type == RMQ_QUEUE_HIDDEN)
		return RMQ_COUNT_EXACT;
	if (c->type == RMQ_QUEUE_UNKNOWN && (c->consumers > 0 || mq->inspection.met_stream))
		return ask(mq, c, INSPECT_TYPE);
	return rmq_unacked_through(mq, 1) != 0 ? RMQ_COUNT_UNKNOWN : ask(mq, c, INSPECT_GET);
}

/*
 * Judges a count by the reply on the second channel.  A refused basic.get is accepted too: with a single active
 * consumer the leader itself refuses it, and after a 403 nothing better can be had.
 */
static enum rmq_count
decide_inspected(struct count *c, const struct inspect_result *r)
{
	enum inspect_request asked = c->asked;

	c->asked = INSPECT_NONE;
	if (r->code == AMQP_NOT_FOUND)
		return RMQ_COUNT_UNKNOWN;
	if (asked == INSPECT_GET) {
		c->messages = r->messages;
		return RMQ_COUNT_EXACT;
	}
	c->type = r->type;
	if (c->consumer != NULL)
		consumer_learn_type(c->consumer, r->type);
	return RMQ_COUNT_NONE;
}

enum rmq_count
count_decide(struct rmq *mq, struct count *c)
{
	const struct inspect_result *r;
	enum rmq_count count;

	if (!inspect_pending(mq, c))
		c->asked = INSPECT_NONE;
	if (c->asked != INSPECT_NONE) {
		if ((r = inspect_take(mq, c)) == NULL)
			return RMQ_COUNT_NONE;
		if ((count = decide_inspected(c, r)) != RMQ_COUNT_NONE)
			return count;
	}
	if (c->proof == COUNT_AS_REPORTED)
		return c->messages > 0 || c->consumers > 0 ? RMQ_COUNT_EXACT : RMQ_COUNT_UNKNOWN;
	if (c->consumer != NULL)
		return c->consumers > 0 ? decide_consumed(mq, c) : decide_subscribed(mq, c);
	if (c->messages > 0 && c->consumers == 0 && c->proof == COUNT_UNUSED_VERIFIED)
		return c->type == RMQ_QUEUE_UNKNOWN ? ask(mq, c, INSPECT_TYPE) :
		    c->type == RMQ_QUEUE_STREAM ? RMQ_COUNT_STREAM : RMQ_COUNT_EXACT;
	if (c->messages == 0 && c->proof == COUNT_IDENTIFIED && c->type == RMQ_QUEUE_UNKNOWN)
		return ask(mq, c, INSPECT_TYPE);
	if (c->messages > 0 || (c->consumers > 0 && c->proof != COUNT_ZERO_VERIFIED))
		return RMQ_COUNT_EXACT;
	return decide_zero(mq, c);
}

/*
 * Only a leader reports messages, so such a count lacks at most the queue's type.  Asking again may never help:
 * RabbitMQ drops the connection at each probe if the refusal quotes a long name that is not ASCII.
 */
bool
count_survives_loss(const struct count *c)
{
	return c->proof == COUNT_UNUSED_VERIFIED && c->messages > 0 && c->consumers == 0;
}
