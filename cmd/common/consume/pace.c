/* SPDX-License-Identifier: MIT */
/* See pace.h. */
#include <sys/param.h>

#include <rmq.h>

#include "consume/pace.h"

enum {
	USUAL = 64,
	PER_JOB = 4,			/* a command runs, a result waits, and as many await their sync or ack */
	STEP = 8,			/* the factor by which the prefetch grows */
	SHRINK = 4,			/* its divisor after a consumer timeout */
	NEAR = 512, PER_MS = 800,	/* the largest useful prefetch without a round trip, and for each ms of one */
	MOST = 16384, MOST_BYTES = 8 << 20,
	COUNT_SHARE = 4,		/* the prefetch grows to at most a quarter of what --count leaves */
	SPAN_MS = 20,			/* a prefetch that is used up in this time plus four round trips is too small */
	BEHIND_SPANS = 4		/* how long a reader may be behind before the prefetch returns */
};

static int64_t
span_ms(const struct pace_facts *f)
{
	return SPAN_MS + 4 * f->round_trip_ms;
}

struct pace
pace_new(uint64_t limit, bool fixed, uint64_t jobs)
{
	uint64_t usual = fixed ? limit : MIN(limit, MAX(USUAL, PER_JOB * jobs));

	return (struct pace){ .n = usual, .usual = usual, .fixed = fixed };
}

void
pace_delivered(struct pace *p, size_t size)
{
	p->bytes += size;
	if (p->came++ == 0)
		p->since = rmq_now();
}

static uint64_t
mean_size(const struct pace *p)
{
	return p->came > 0 ? p->bytes / p->came + 1 : p->mean_size;
}

/* Starts the next measurement, and returns n. */
static uint16_t
restart(struct pace *p, const struct pace_facts *f, uint64_t n)
{
	p->mean_size = mean_size(p);
	p->came = p->bytes = 0;
	p->since = f->now;
	p->written = f->written;
	return (uint16_t)n;
}

static uint64_t
within_capacity(const struct pace *p, const struct pace_facts *f, uint64_t n)
{
	return mean_size(p) == 0 ? n : MAX(MIN(n, f->capacity / mean_size(p)), 1);
}

uint16_t
pace_lost(struct pace *p, const struct pace_facts *f, bool timed_out)
{
	if (p->fixed)
		return 0;
	if (timed_out)
		p->usual = (p->usual + SHRINK - 1) / SHRINK;
	return restart(p, f, within_capacity(p, f, p->usual));
}

/* The old subscription may still deliver its whole prefetch, so the new one leaves that much of --count. */
static uint64_t
towards_usual(const struct pace *p, const struct pace_facts *f)
{
	uint64_t wanted = MIN(p->usual, f->remaining - MIN(p->n, f->remaining)), n = within_capacity(p, f, wanted);

	return n > p->n && (n == wanted || n >= 2 * p->n) ? n : 0;
}

static uint64_t
beyond_usual(const struct pace *p, const struct pace_facts *f)
{
	uint64_t n = MIN(STEP * p->n, MIN(NEAR + PER_MS * (uint64_t)f->round_trip_ms, MOST));
	bool keeps_up = !f->blocked && 2 * f->unread <= f->written - p->written;
	bool fits = n * mean_size(p) <= MIN(MOST_BYTES, f->capacity) && f->others + n <= f->remaining / COUNT_SHARE;

	return keeps_up && fits && n > p->n ? n : 0;
}

int64_t
pace_deadline(const struct pace *p, const struct pace_facts *f)
{
	return p->n > p->usual && (f->blocked || f->reader_is_slow) ? p->since + BEHIND_SPANS * span_ms(f) : -1;
}

uint16_t
pace_decide(struct pace *p, const struct pace_facts *f)
{
	uint64_t n;

	if (p->fixed)
		return 0;
	if (f->in_effect != p->n)
		restart(p, f, 0);
	p->n = f->in_effect;
	if (p->n < p->usual)
		return p->came >= p->n ? restart(p, f, towards_usual(p, f)) : 0;
	if (pace_deadline(p, f) >= 0 && f->now >= pace_deadline(p, f))
		return restart(p, f, p->usual);
	if (p->came < p->n)
		return 0;
	if (f->now - p->since >= span_ms(f))
		return restart(p, f, 0);
	return (n = beyond_usual(p, f)) > 0 ? restart(p, f, n) : 0;
}
