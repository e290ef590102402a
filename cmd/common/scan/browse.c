/* SPDX-License-Identifier: MIT */
/* See browse.h. */
#include <sys/param.h>

#include <stdlib.h>

#include <rmq_probe.h>
#include <rmq_tuning.h>

#include "connect/read_only.h"
#include "connect/version.h"
#include "loop/loop.h"
#include "scan/alarm.h"
#include "scan/browse.h"
#include "scan/cutoff.h"
#include "settle/wear.h"
#include "tool/memory.h"
#include "tool/tool.h"

enum {
	PAGE_MS = 2000,
	GROWTH = 4,					/* largest factor by which the prefetch grows at a time */
	MIN_SAMPLE = 66,				/* deliveries needed to extrapolate to the whole queue */
	COUNT_INTERVAL_MS = 500,
	QUORUM_PRIORITY = 4,				/* a quorum queue's priority for a message without one */
	CLASSIC_COST = 2500, QUORUM_COST = 400		/* broker bytes for a held message, without its content */
};

struct page {
	uint64_t	 size, deliveries, bytes;
	int64_t		 started_at;
};

/* The progress of the scan in one queue.  It starts again when the connection is lost. */
struct cursor {
	struct page	 page;
	uint64_t	 deliveries, surplus, bytes;
	struct cutoff	 cutoff;
	struct cutoff_count last_count;
	bool		 count_pending;		/* last_count is not yet applied, as it may have overtaken deliveries */
};

struct browse {
	struct scan_config config;
	struct rmq	*mq;
	struct alarm	*alarm;
	uint64_t	 in_flight;
	uint64_t	 cookie;	/* request id of the last queue count that was sent; 0: all are answered */
	int64_t		 count_at;
	bool		 may_count;	/* the last browse_run() allowed counting the queues */
	bool		 bounded;	/* the scan is to end at the messages that arrived after its start */
	bool		 count_answered;	/* the broker has answered a queue count, even if without a number */
	bool		 pausing;
	bool		 suspended;	/* see browse_suspend() */
	int64_t		 idle_since;	/* while suspended: when that began, or the last delivery since */
	bool		 settled;	/* all acks were sent before the consumers were cancelled */
	bool		 at_risk;	/* a queue with a delivery limit may have unacknowledged deliveries */
	bool		 lost;		/* a connection was lost, perhaps with unsettled deliveries */
	struct cursor	 cursors[];
};

static uint64_t
smaller(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

uint16_t
browse_first_page(const struct browse *b)
{
	return b->config.fixed ? b->config.prefetch : 1;
}

/* Two replies stay within a broker's limit.  --read-only rules out the declaration that a subscription needs. */
enum rmq_subscribing
browse_subscribing(const struct browse *b, uint64_t messages)
{
	bool is_safe = smaller(messages, b->config.prefetch) <= 2;

	return is_safe || read_only_option ? RMQ_SUBSCRIBE_NEVER : RMQ_SUBSCRIBE_FOR_SAFETY;
}

static void
restart(struct browse *b)
{
	b->count_at = 0;
	b->bounded = b->count_answered = false;
	for (unsigned i = 0; i < b->config.nqueues; i++) {
		b->cursors[i] = (struct cursor){ .page = { .size = browse_first_page(b), .started_at = rmq_now() } };
		cutoff_init(&b->cursors[i].cutoff, b->config.peeks);
		rmq_prefetch(b->mq, i, browse_first_page(b), 0);
	}
}

struct browse *
browse_new(const struct scan_config *config, struct rmq *mq, const struct rmq_config *session)
{
	struct browse *b = calloc(1, sizeof *b + config->nqueues * sizeof *b->cursors);

	if (b == NULL || (b->alarm = alarm_new(session)) == NULL)
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
	b->config = *config;
	b->mq = mq;
	restart(b);
	return b;
}

void
browse_free(struct browse *b)
{
	alarm_free(b->alarm);
	free(b);
}

/* A channel is reserved for every 1,000 held messages, as a subscription is replaced once half its prefetch is held. */
void
browse_reserve(struct browse *b, uint64_t messages)
{
	enum { HELD_PER_CHANNEL = 1000 };

	if (b->config.limit > b->config.prefetch && messages > b->config.prefetch)
		rmq_reserve_channels(b->mq, (size_t)(smaller(messages, b->config.limit) / HELD_PER_CHANNEL));
}

static bool
is_complete(const struct cursor *c)
{
	return cutoff_reached(&c->cutoff);
}

static void
note_risk(struct browse *b, unsigned consumer)
{
	enum rmq_queue_type type = rmq_queue_type(b->mq, consumer);

	if ((type == RMQ_QUEUE_QUORUM || type == RMQ_QUEUE_NOT_STREAM) && wear_limit() >= 0) {
		b->at_risk = true;
		b->lost = false;
	}
}

/* A quorum queue has two priorities since RabbitMQ 4.0, and 32 since 4.3.  https://www.rabbitmq.com/docs/priority */
static struct cutoff_delivery
describe(struct rmq *mq, const struct rmq_delivery *d, bool returned)
{
	struct cutoff_delivery out = { .max_priority = UINT8_MAX, .redelivered = d->redelivered, .own_copy = returned };
	enum rmq_queue_type type = rmq_queue_type(mq, d->consumer);
	struct rmq_error error = { 0 };
	struct rmq_properties p;

	if (!rmq_decode_properties(mq, d, &p, &error))
		return out;
	out.min_priority = out.max_priority = p.priority;
	if (type != RMQ_QUEUE_CLASSIC && (rmq_server_release(mq) == 0 || version_reaches(mq, 4, 3)))
		out.max_priority = p.has & RMQ_HAS_PRIORITY ? p.priority : QUORUM_PRIORITY;
	else if (type == RMQ_QUEUE_QUORUM)
		out.max_priority = p.priority > QUORUM_PRIORITY && version_reaches(mq, 4, 0);
	if (type == RMQ_QUEUE_QUORUM)
		out.min_priority = rmq_server_release(mq) != 0 ? out.max_priority : 0;
	return out;
}

/* All consumers resume together, so a queue at its limit still gets a message if others are scanned with it. */
bool
browse_delivered(struct browse *b, const struct rmq_delivery *d, bool returned)
{
	struct cursor *c = &b->cursors[d->consumer];
	size_t bytes = d->properties.len + d->body.len;
	/* The priority is decoded only if it can end the scan. */
	bool may_end = b->bounded || c->deliveries == 0;
	bool admitted = cutoff_delivered(&c->cutoff, may_end ? describe(b->mq, d, returned) :
	    (struct cutoff_delivery){ .redelivered = d->redelivered });

	b->in_flight++;		/* browse_run() replaces this with the caller's figure */
	if (b->suspended)
		b->idle_since = rmq_now();
	c->page.deliveries++;
	c->page.bytes += bytes;
	c->bytes += bytes;
	if (c->deliveries++ == 0)
		note_risk(b, d->consumer);
	if (cutoff_needs_count(&c->cutoff))
		b->count_at = 0;
	admitted = admitted && (b->config.nqueues == 1 || c->deliveries <= b->config.limit);
	c->surplus += !admitted;
	return admitted;
}

/* Passes the last queue count to cutoff.h.  Call it once all deliveries sent before that count have arrived. */
static void
apply_count(struct cursor *c, struct rmq_window w)
{
	c->last_count.owed = (int64_t)w.owed + w.may_owe;
	if (c->count_pending)
		cutoff_counted(&c->cutoff, c->last_count);
	c->count_pending = false;
}

/*
 * Handles the broker's count of a queue's ready messages.  That answer can arrive before deliveries that left the queue
 * earlier, and the scan would then end too soon.  The count is therefore applied at once only if no delivery can be in
 * flight.  Otherwise it is kept until the next count arrives or the consumers are cancelled, by when they have come.
 */
static void
on_count(struct browse *b, const struct rmq_event *e)
{
	unsigned consumer = (unsigned)(b->config.nqueues - 1 - (b->cookie - e->cookie));
	enum rmq_queue_type type = rmq_queue_type(b->mq, consumer);
	struct rmq_window w = rmq_window(b->mq, consumer);
	struct cursor *c = &b->cursors[consumer];

	b->count_answered = b->bounded;
	b->count_at = b->bounded ? rmq_now() + COUNT_INTERVAL_MS : 0;
	if (e->count != RMQ_COUNT_EXACT || type == RMQ_QUEUE_STREAM || !b->bounded)
		return;
	apply_count(c, w);
	c->last_count = (struct cutoff_count){ .ready = e->messages, .shared = e->others > 0,
	    .classic = type == RMQ_QUEUE_CLASSIC };
	c->count_pending = true;
	if (w.saturated || w.uses_get)
		apply_count(c, w);
}

/*
 * Returns the size of the next page, from the rate at which the last one arrived.  The round trips that start a page
 * are added to the time allowed, or pages would never grow on a distant link.
 */
static uint64_t
next_size(const struct browse *b, const struct page *p)
{
	uint64_t size, ms = (uint64_t)(PAGE_MS + 4 * rmq_answer_time(b->mq));

	if (b->config.fixed || p->deliveries < p->size)
		return p->size;
	size = smaller(p->deliveries * ms / (uint64_t)(rmq_now() - p->started_at + 1), GROWTH * p->deliveries);
	size = smaller(size, memory_share(MEMORY_PAGE) / (p->bytes / p->deliveries + 1));
	return smaller(size > 0 ? size : 1, b->config.prefetch);
}

/* Returns the next subscription's prefetch; 0 if the scan is at its end or limit, or too much is being processed. */
static uint64_t
next_prefetch(const struct browse *b, const struct cursor *c, struct rmq_window w)
{
	uint64_t room = smaller(b->config.limit - smaller(w.unsettled, b->config.limit),
	    b->config.prefetch - smaller(b->in_flight, b->config.prefetch));

	return smaller(smaller(next_size(b, &c->page), room), cutoff_page_limit(&c->cutoff));
}

static void
resume(struct browse *b)
{
	for (unsigned i = 0; i < b->config.nqueues; i++) {
		struct rmq_window w = rmq_window(b->mq, i);
		struct cursor *c = &b->cursors[i];
		uint64_t size;

		apply_count(c, w);
		size = next_prefetch(b, c, w);
		c->page = (struct page){ .size = size > 0 ? size : 1, .started_at = rmq_now() };
		rmq_prefetch(b->mq, i, (uint16_t)c->page.size, 0);
	}
	if (b->settled && rmq_needs_channel(b->mq))
		rmq_reserve_channels(b->mq, 1);
	b->pausing = false;
	rmq_resume_consuming(b->mq);
}

static void
on_lost(struct browse *b, const struct rmq_event *e)
{
	if (e->refusal->kind == RMQ_REFUSAL_LIMIT && b->config.nqueues > 0)
		tool_warn("warning: continuing with fewer channels because of a channel limit: %.*s",
		    RMQ_TEXT(e->text));
	b->lost = b->lost || !e->taken_back;
	b->at_risk = b->at_risk && b->lost;
	restart(b);
}

bool
browse_event(struct browse *b, const struct rmq_event *e, bool stopping)
{
	if (e->type == RMQ_ANSWERED && b->cookie - e->cookie < b->config.nqueues) {
		on_count(b, e);
		b->cookie = e->cookie == b->cookie ? 0 : b->cookie;
		return true;
	}
	if (e->type == RMQ_STOPPED && b->pausing && !stopping) {
		resume(b);
		return true;
	}
	b->pausing = b->pausing && e->type != RMQ_STOPPED;
	for (unsigned i = 0; i < b->config.nqueues && e->type == RMQ_STOPPED; i++)
		apply_count(&b->cursors[i], rmq_window(b->mq, i));
	for (unsigned i = 0; i < b->config.nqueues && (e->type == RMQ_READY || e->type == RMQ_SUBSCRIBED); i++) {
		if (rmq_window(b->mq, i).subscribed)	/* a channel that is reopened after a stop has no consumers */
			note_risk(b, i);
		if (b->cursors[i].deliveries == 0)	/* the wait for a move's target is no part of the first page */
			b->cursors[i].page.started_at = rmq_now();
	}
	if (e->type == RMQ_LOST)
		on_lost(b, e);
	else if (e->type == RMQ_CLOSED && !b->lost)
		b->at_risk = false;
	return false;
}

/*
 * True if it is time to subscribe with a new prefetch: when that can double, or half of this page is held.  The whole
 * page must be held near the limit, where the last prefetch has to be exact, and before a channel is opened.
 */
static bool
page_is_over(const struct browse *b, const struct cursor *c, struct rmq_window w)
{
	uint64_t next = c->page.deliveries >= c->page.size ? next_prefetch(b, c, w) : 0;
	bool exact;

	if (next == 0 || next >= 2 * c->page.size)
		return next > 0;
	if (rmq_needs_channel(b->mq))
		return w.saturated && b->in_flight == 0;
	exact = b->config.limit - w.unsettled < b->config.prefetch;
	return w.saturated && b->in_flight <= (exact ? 0 : c->page.size / 2);
}

/* The time for which a suspended scan gets nothing does not count as a page's, or the next page could not grow. */
void
browse_suspend(struct browse *b, bool suspended)
{
	if (suspended == b->suspended)
		return;
	for (unsigned i = 0; i < b->config.nqueues && !suspended; i++) {
		struct page *p = &b->cursors[i].page;

		p->started_at += rmq_now() - MAX(p->started_at, b->idle_since);
	}
	b->idle_since = rmq_now();
	b->suspended = suspended;
}

/* Estimates the broker memory for the held messages, assuming that the rest of the queue is like those seen so far. */
static double
estimate_bytes(const struct browse *b, unsigned consumer, uint64_t held)
{
	const struct cursor *c = &b->cursors[consumer];
	bool quorum = rmq_queue_type(b->mq, consumer) == RMQ_QUEUE_QUORUM;

	if (c->deliveries >= MIN_SAMPLE && c->cutoff.length > (int64_t)c->deliveries)
		held = smaller(held * (uint64_t)c->cutoff.length / c->deliveries, b->config.limit);
	return (double)held * (double)(quorum ? QUORUM_COST : CLASSIC_COST + c->bytes / c->deliveries);
}

void
browse_run(struct browse *b, uint64_t in_flight, bool may_count)
{
	bool pause = false, incomplete = false;
	double estimate = 0;

	b->in_flight = in_flight;
	for (unsigned i = 0; i < b->config.nqueues; i++) {
		struct cursor *c = &b->cursors[i];
		struct rmq_window w = rmq_window(b->mq, i);
		uint64_t held = w.unsettled - smaller(in_flight, w.unsettled);

		if (w.subscribed && !b->pausing && !b->config.fixed)	/* it is 1 after a long message was lost */
			c->page.size = smaller(c->page.size, w.prefetch);
		if (c->cutoff.saw_arrival && held >= b->config.limit)
			cutoff_give_up(&c->cutoff);
		incomplete = incomplete || !is_complete(c);
		if (c->deliveries == 0)
			continue;
		b->bounded = !b->config.follows && (b->bounded || b->config.filters || held > 0);
		estimate += estimate_bytes(b, i, held);
		pause = pause || (!b->pausing && page_is_over(b, c, w));
	}
	alarm_run(b->alarm, estimate);
	b->may_count = may_count && b->bounded && incomplete && !b->pausing;
	if (b->may_count && b->cookie == 0 && rmq_now() >= b->count_at)
		for (size_t i = 0; i < b->config.nqueues; i++)
			b->cookie = rmq_look_at_queue(b->mq, b->config.queues[i]);
	if (pause && !b->suspended) {
		b->pausing = true;
		b->settled = in_flight == 0 && (b->config.nqueues > 1 || rmq_window(b->mq, 0).saturated);
		rmq_stop_consuming(b->mq);
	}
}

int64_t
browse_deadline(const struct browse *b)
{
	return loop_earlier(b->may_count && b->cookie == 0 ? b->count_at : -1, alarm_deadline(b->alarm));
}

struct rmq *
browse_session(const struct browse *b)
{
	return alarm_session(b->alarm);
}

bool
browse_pausing(const struct browse *b)
{
	return b->pausing;
}

bool
browse_defers_acks(const struct browse *b)
{
	return b->config.filters && !b->count_answered && b->cursors[0].deliveries > 0;
}

struct scan_progress
browse_progress(const struct browse *b, unsigned consumer)
{
	const struct cursor *c;
	int64_t length;

	if (consumer >= b->config.nqueues)
		return (struct scan_progress){ .length = -1 };
	c = &b->cursors[consumer];
	length = c->cutoff.length;
	return (struct scan_progress){ .length = length, .deliveries = c->deliveries, .surplus = c->surplus,
	    .complete = is_complete(c), .gave_up = is_complete(c) && !c->cutoff.complete, .exhausted = is_complete(c) ||
	    (length >= 0 && c->deliveries == smaller((uint64_t)length, b->config.limit)) };
}

bool
browse_alarmed(const struct browse *b)
{
	return alarm_raised(b->alarm);
}

bool
browse_abandoned(const struct browse *b)
{
	return b->at_risk;
}
