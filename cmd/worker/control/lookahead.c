/* SPDX-License-Identifier: MIT */
/* See lookahead.h. */
#include "worker/control/lookahead.h"

enum { SPAN_MS = 20, LONG_SPANS = 5, BACKOFF_MS = 1000, STEP = 8 };

/* Limits on the extra prefetch for each slot that starts commands.  About 40 can start in 20 ms. */
enum { MAX_PER_SLOT = 32, MAX_PER_SLOT_SLOW_LINK = 64 };

/* Limits on the extra prefetch of resident handlers.  A broker is near if a round trip takes less than FAR_MS. */
enum { MAX_COUNTED = 64, MAX_NEAR = 1024, MAX_FAR = 4096, FAR_MS = 2, MAX_BYTES = 4 * 1024 * 1024 };

/* True if a round trip costs many times as much as starting a process. */
static bool
is_slow_link(const struct lookahead *l)
{
	return 2 * l->round_trip_ms >= SPAN_MS;
}

static int64_t
span_ms(const struct lookahead *l)
{
	return SPAN_MS + 4 * l->round_trip_ms;
}

int64_t
lookahead_long_ms(const struct lookahead *l)
{
	return LONG_SPANS * span_ms(l);
}

static void
start_sample(struct lookahead *l, int64_t now)
{
	l->sample_jobs = 0;
	l->sample_at = l->ended_at = now;
}

/* The throughput sample starts again after an idle time, which says nothing about the length of jobs. */
void
lookahead_delivered(struct lookahead *l, size_t body_size, bool counted, bool was_idle, int64_t now)
{
	l->counted = counted;
	l->body_size = l->body_size == 0 ? body_size : (7 * l->body_size + body_size) / 8;
	if (l->resident && was_idle && now - l->ended_at > span_ms(l))
		start_sample(l, now);
}

/*
 * Returns the upper bound of the estimate.  Few messages are taken if a requeue could exceed their delivery limit:
 * MAX_COUNTED, or on a slow link that many for each ms of a round trip.  A shorter round trip may only be that of a
 * busy broker nearby.
 */
static size_t
maximum(const struct lookahead *l)
{
	size_t n = l->round_trip_ms < FAR_MS ? MAX_NEAR : MAX_FAR;
	size_t counted = MAX_COUNTED * (is_slow_link(l) ? (size_t)l->round_trip_ms : 1);

	if (l->counted && counted < n)
		n = counted;
	while (n > 1 && l->body_size > MAX_BYTES / n)
		n /= 2;
	if (!l->resident)
		n = (is_slow_link(l) ? MAX_PER_SLOT_SLOW_LINK : MAX_PER_SLOT) * l->load;
	return l->capacity > 0 && l->capacity / (l->body_size + 1) < n ? (size_t)(l->capacity / (l->body_size + 1)) : n;
}

/*
 * Returns the estimate for a command that is started for each job.  If nearly a whole prefetch is done in each round
 * trip, the link is the limit and the jobs may be much quicker, so the estimate jumps.
 */
static size_t
spawned_estimate(const struct lookahead *l, size_t jobs_per_span)
{
	if (is_slow_link(l) && jobs_per_span >= 3 * (l->estimate + l->load))
		return STEP * jobs_per_span;
	return jobs_per_span > l->load ? jobs_per_span : 0;
}

/*
 * Updates the estimate.  For resident handlers it steps up when a whole prefetch is done within span_ms(), and down
 * when little of the prefetch is used.
 */
void
lookahead_job_ended(struct lookahead *l, int64_t now)
{
	size_t span = (size_t)span_ms(l), took = (size_t)(now - l->sample_at), jobs = ++l->sample_jobs, n = l->estimate;

	l->ended_at = now;
	if (!l->resident && took >= span) {
		n = spawned_estimate(l, jobs * span / took);
	} else if (took >= LONG_SPANS * span) {
		while (n > jobs * span / took * 2 * STEP)
			n /= STEP;
		l->slowed |= l->estimate > 0;
	} else if (!l->resident || jobs <= n || jobs < 2 * l->load) {
		return;
	} else if (took < span) {
		n = STEP * (n > 0 ? n : 2 * l->load);
	}
	l->estimate = now < l->zero_until ? 0 : n < maximum(l) ? n : maximum(l);
	l->slowed &= l->estimate == 0;
	start_sample(l, now);
}

void
lookahead_reset(struct lookahead *l, int64_t now)
{
	l->estimate = 0;
	l->slowed = true;
	l->zero_until = now + BACKOFF_MS;
	start_sample(l, now);
}

static bool
is_near(int64_t limit, int64_t reached, size_t n)
{
	return limit > 0 && limit - reached < (int64_t)(2 * n);
}

size_t
lookahead_within(const struct lookahead *l, const struct counters *c)
{
	size_t n = l->estimate;

	while (n > 0 && (is_near(c->max_started, c->started, n) || is_near(c->max_taken, c->taken, n)))
		n = l->resident || is_slow_link(l) ? n / 4 : 0;
	return n;
}
