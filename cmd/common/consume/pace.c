/* SPDX-License-Identifier: MIT */
/*
 * How many messages a receiver may have in hand, where --prefetch does not say it.
 *
 * Few at first, and more each time that all of these were taken within a few round trips by a reader who keeps up;
 * the few again when the reader falls behind.  The steps are large, because each replaces the subscription.  With a
 * single active consumer or a stream, the library keeps the few.
 *
 * If even the few outlast the broker's consumer timeout, they become fewer, or the queue would never drain.
 */
#include "consume/receiver.h"
#include "loop/limits.h"

enum {
	FEW = 64,
	STEP = 8,			/* times as many */
	SHRINK = 4,			/* times fewer after a consumer timeout */
	NEAR = 512,			/* are enough where an answer takes no time */
	FAR = 800,			/* more for each ms that it takes */
	MOST = 16384,
	MOST_BYTES = 8 * 1024 * 1024,	/* by the mean size of what came */
	SHARE = 4,			/* of what a count leaves, a quarter */
	SHORT = 20,			/* ms: what is taken in this time, and in four round trips, is worth more */
	LONG = 4,			/* times as long: the reader fell behind */
	GROUP = 100			/* records that are synced together */
};

static int64_t
span(const struct receiver *r)
{
	return SHORT + 4 * rmq_answer_time(r->mq);
}

static void
begin_window(struct receiver *r, struct pace *p, int64_t now)
{
	*p = (struct pace){ .n = p->n, .first = p->first, .fixed = p->fixed, .since = now, .written = r->out.written };
}

void
pace_begin(struct receiver *r, uint64_t n, bool fixed)
{
	uint64_t first = !fixed && n > FEW ? FEW : n;

	for (size_t i = 0; i < r->what->nqueues; i++)
		r->sources[i].pace = (struct pace){ .n = first, .first = first, .fixed = fixed };
}

/* Each queue comes to a sync by itself before nothing more of it may be in hand. */
unsigned
pace_group(const struct receiver *r)
{
	uint64_t group = GROUP;

	for (size_t i = 0; i < r->what->nqueues; i++)
		if (r->sources[i].pace.n / 2 < group)
			group = r->sources[i].pace.n / 2;
	return group > 0 ? (unsigned)group : 1;
}

void
pace_came(struct receiver *r, const struct rmq_delivery *d)
{
	struct pace *p = &r->sources[d->consumer].pace;

	if (p->fixed)
		return;
	if (p->came++ == 0)
		p->since = rmq_now();
	p->bytes += d->body.len;
}

static uint64_t
in_all(const struct receiver *r)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < r->what->nqueues; i++)
		sum += r->sources[i].pace.n;
	return sum;
}

/* Messages that a count leaves. */
static uint64_t
rest(const struct receiver *r)
{
	return limit_options.count < 0 ? UINT64_MAX : (uint64_t)limit_options.count - r->taken;
}

static void
request(struct receiver *r, struct source *s, uint64_t n, int64_t now)
{
	begin_window(r, &s->pace, now);
	rmq_prefetch(r->mq, (unsigned)(s - r->sources), (uint16_t)n, 0);
}

void
pace_lost(struct receiver *r, bool timed_out)
{
	for (size_t i = 0; i < r->what->nqueues; i++) {
		struct pace *p = &r->sources[i].pace;

		if (p->fixed)
			continue;
		if (timed_out)
			p->first = (p->first + SHRINK - 1) / SHRINK;
		request(r, &r->sources[i], p->first, rmq_now());
	}
}

/* At least half of what was written since then was also read. */
static bool
is_read(const struct receiver *r, const struct pace *p)
{
	return !r->out.blocked && 2 * (uint64_t)output_unread(&r->out) <= r->out.written - p->written;
}

static uint64_t
most(const struct receiver *r)
{
	uint64_t n = NEAR + FAR * (uint64_t)rmq_answer_time(r->mq);

	return n < MOST ? n : MOST;
}

/* As many as are worth it; no more: the same as now. */
static uint64_t
more(const struct receiver *r, const struct pace *p)
{
	uint64_t n = STEP * p->n < most(r) ? STEP * p->n : most(r);
	bool fits = n * (p->bytes / p->came) <= MOST_BYTES && in_all(r) - p->n + n <= rest(r) / SHARE;

	return fits && n > p->n ? n : p->n;
}

/* When a reader that is behind gets the few again; negative: never. */
static int64_t
fewer(const struct receiver *r, const struct pace *p)
{
	bool slow = r->out.blocked || reader_is_slow(&r->out.reader);

	return p->n > p->first && slow && r->link.up && !scan_stopping(&r->scan) ? p->since + LONG * span(r) : -1;
}

static void
adjust(struct receiver *r, struct source *s, int64_t now)
{
	struct pace *p = &s->pace;
	uint64_t in_effect = rmq_window(r->mq, (unsigned)(s - r->sources)).prefetch;

	if (in_effect != p->n) {
		p->n = in_effect;
		r->out.group = pace_group(r);
		begin_window(r, p, now);
	}
	if (fewer(r, p) >= 0 && now >= fewer(r, p))
		request(r, s, p->first, now);
	else if (p->came >= p->n && now - p->since >= span(r))
		begin_window(r, p, now);
	else if (p->came >= p->n && more(r, p) > p->n && is_read(r, p))
		request(r, s, more(r, p), now);
}

void
pace_adjust(struct receiver *r, int64_t now)
{
	if (!r->link.up || scan_stopping(&r->scan))
		return;
	for (size_t i = 0; i < r->what->nqueues; i++)
		if (!r->sources[i].pace.fixed)
			adjust(r, &r->sources[i], now);
}

int64_t
pace_time(const struct receiver *r)
{
	int64_t time = -1, when;

	for (size_t i = 0; i < r->what->nqueues; i++)
		if ((when = fewer(r, &r->sources[i].pace)) >= 0 && (time < 0 || when < time))
			time = when;
	return time;
}
