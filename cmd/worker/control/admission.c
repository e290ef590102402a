/* SPDX-License-Identifier: MIT */
/* See admission.h. */
#include "loop/loop.h"
#include "worker/control/admission.h"

enum {
	SHRINK_AFTER_MS = 250,
	PAUSED_REQUEUE_MS = 1000,
	YIELDING_REQUEUE_MS = 500,
	KEEP_MS = 10000,	/* before a requeue that may change the order */
	SLOTWISE_JOBS = 4	/* for each slot */
};

void
admission_init(struct admission *a, const struct admission_config *config)
{
	size_t n = config->prefetch > 0 ? config->prefetch : config->load;
	int64_t count = config->counters->max_taken;
	bool capped = count >= 0 && count <= (int64_t)n;

	*a = (struct admission){ .config = *config, .lookahead = { .load = config->load, .resident = config->resident },
	    .automatic = config->prefetch == 0 && !capped, .prefetch = capped ? (size_t)count : n };
}

size_t
admission_prefetch(const struct admission *a, size_t queue)
{
	size_t queues = a->config.queues;

	if (a->config.prefetch == 0)
		return a->prefetch;
	return a->prefetch < queues ? 1 : a->prefetch / queues + (queue < a->prefetch % queues);
}

size_t
admission_total_prefetch(const struct admission *a)
{
	if (a->config.prefetch == 0)
		return a->prefetch * a->config.queues;
	return a->prefetch < a->config.queues ? a->config.queues : a->prefetch;
}

static int64_t
long_at(const struct admission *a)
{
	return a->progress_at + lookahead_long_ms(&a->lookahead);
}

int64_t
admission_long_at(const struct admission *a)
{
	return a->automatic && a->lookahead.estimate == 0 ? long_at(a) : -1;
}

static bool
has_taken_all(const struct admission *a)
{
	const struct counters *c = a->config.counters;

	return c->taken == c->max_taken || counters_all_started(c);
}

bool
admission_delivered(struct admission *a, size_t body_size, bool was_idle, int64_t now)
{
	lookahead_delivered(&a->lookahead, body_size, was_idle, now);
	return a->config.ordered || !(a->paused || has_taken_all(a));
}

void
admission_job_started(struct admission *a, int64_t now)
{
	a->progress_at = now;
}

void
admission_job_ended(struct admission *a, int64_t took_ms, int64_t now)
{
	a->progress_at = now;
	a->slotwise -= a->slotwise > 0 && took_ms < lookahead_long_ms(&a->lookahead);
	lookahead_job_ended(&a->lookahead, now);
}

void
admission_toggle_pause(struct admission *a)
{
	a->paused = !a->paused;
}

void
admission_lost(struct admission *a)
{
	if (a->state != ADMISSION_STARTING)
		a->state = ADMISSION_BUSY;
}

/* True if every slot has a long job, and the worker has untried messages or could get some. */
static bool
is_oversupplied(const struct admission *a, const struct admission_facts *f)
{
	return a->automatic && !a->paused && a->config.queues == 1 && f->replaceable &&
	    f->busy_slots >= a->config.slots && (f->now >= long_at(a) || a->state == ADMISSION_YIELDING) &&
	    (f->untried > 0 || !f->saturated);
}

/* True if more messages wait than the subscriptions would deliver again after a requeue. */
static bool
has_surplus(const struct admission *a, const struct admission_facts *f)
{
	return f->untried > a->config.load * a->config.queues;
}

/* A quorum queue counts a cancelled consumer until its jobs are done, so it never looks unserved. */
static bool
may_yield(const struct admission_facts *f)
{
	return f->quorum ? f->peers >= PEERS_SOME : f->classic && f->survives_cancel && f->peers == PEERS_SOME;
}

/* If the last jobs of --max-jobs use up the prefetch, a cancel before their acks leaves nothing to hand over. */
static enum admission_state
next_state(const struct admission *a, const struct admission_facts *f)
{
	bool last_acks = f->all_acked && f->saturated && counters_all_started(a->config.counters);
	bool awaits_handover = a->config.ordered && !f->handover_cancels && !last_acks;

	if (f->stopping)
		return a->state == ADMISSION_OPEN && awaits_handover ? ADMISSION_OPEN : ADMISSION_CLOSED;
	if (a->state == ADMISSION_STARTING)
		return f->ready && !a->paused ? ADMISSION_OPEN : ADMISSION_STARTING;
	if (!a->config.ordered && (has_taken_all(a) || (a->paused && f->survives_cancel)))
		return ADMISSION_CLOSED;
	if (a->state >= ADMISSION_BUSY && f->busy_slots >= a->config.slots)
		return ADMISSION_BUSY;
	return is_oversupplied(a, f) && may_yield(f) ? ADMISSION_YIELDING : ADMISSION_OPEN;
}

/* Rounds up to a power of two or the midpoint between two, so that the prefetch changes rarely. */
static size_t
rounded(size_t n)
{
	size_t step = 1;

	while (4 * step <= n)
		step *= 2;
	return (n + step - 1) / step * step;
}

/* After yielding, a full prefetch beside long jobs would only be requeued again, so slots are refilled one by one. */
static void
adjust_prefetch(struct admission *a, const struct admission_facts *f)
{
	const struct admission_config *c = &a->config;
	size_t ahead = lookahead_within(&a->lookahead, c->counters), n = rounded(ahead / c->queues) + c->load;
	size_t one_slot = c->load / c->slots;
	bool urgent = a->lookahead.slowed || ahead < a->lookahead.estimate;

	if (a->state == ADMISSION_YIELDING)
		a->slotwise = SLOTWISE_JOBS * c->slots;
	else if (ahead > 0 || 2 * f->busy_slots < c->slots)
		a->slotwise = 0;
	n = a->slotwise > 0 ? one_slot : n < UINT16_MAX ? n : UINT16_MAX;
	if (n >= a->prefetch || (2 * n > a->prefetch && n > c->load))
		a->needed_at = f->now;
	if (n > a->prefetch ? !f->breaker_open : urgent || a->slotwise > 0 || f->now - a->needed_at >= SHRINK_AFTER_MS)
		a->prefetch = n;
}

/*
 * How long untried messages stay before they are requeued; -1: for good.  Deliveries in flight come from behind them in
 * the queue, and are awaited to keep the order.  A quorum queue loses the order if a message is requeued twice, so a
 * surplus also waits until it is clear whether the worker will yield.
 */
static int64_t
untried_delay(const struct admission *a, const struct admission_facts *f)
{
	bool surplus = a->lookahead.slowed && has_surplus(a, f), unfair = is_oversupplied(a, f) && f->now >= long_at(a);

	if (f->untried == 0 || !(surplus || unfair))
		return -1;
	if (a->state != ADMISSION_OPEN)
		return f->consuming ? -1 : f->reorders ? KEEP_MS : 0;
	if (f->changing || f->prefetch > a->prefetch)
		return -1;
	if (!surplus)
		return f->classic && f->peers >= PEERS_SOME ? YIELDING_REQUEUE_MS : -1;
	if (f->reorders || (unfair && !f->classic && f->peers != PEERS_NONE))
		return KEEP_MS;
	return f->saturated ? 0 : lookahead_long_ms(&a->lookahead);
}

static bool
requeue_is_due(struct admission *a, int64_t delay_ms, int64_t now, int64_t *deadline)
{
	int64_t since = a->requeue_since != 0 ? a->requeue_since : now;
	bool waits = delay_ms >= 0 && now < since + delay_ms;

	a->requeue_since = waits ? since : 0;
	if (delay_ms > 0)
		*deadline = loop_earlier(*deadline, (waits ? since : now) + delay_ms);
	return delay_ms >= 0 && !waits;
}

static enum admission_requeue
select_requeue(struct admission *a, const struct admission_facts *f, int64_t *deadline)
{
	bool ending = f->stopping || counters_all_started(a->config.counters);

	if (a->config.ordered && f->stopping && f->in_progress == 0)
		return REQUEUE_HANDOVER;
	if (a->config.ordered)
		return ending ? REQUEUE_NOTHING : REQUEUE_MARKED;
	if (ending || (a->paused && a->state != ADMISSION_OPEN))
		return REQUEUE_WAITING;
	if (a->paused)
		return requeue_is_due(a, PAUSED_REQUEUE_MS, f->now, deadline) ? REQUEUE_WAITING : REQUEUE_NOTHING;
	return requeue_is_due(a, untried_delay(a, f), f->now, deadline) ? REQUEUE_UNTRIED : REQUEUE_MARKED;
}

struct admission_decision
admission_decide(struct admission *a, const struct admission_facts *f)
{
	struct admission_decision d = { .refill = !f->breaker_open && f->busy_slots < a->config.slots, .deadline = -1 };
	bool adapts = a->automatic && !f->stopping;

	a->lookahead.round_trip_ms = f->round_trip_ms;
	if (adapts && f->busy_slots > 0 && f->now < long_at(a)) {
		d.deadline = long_at(a);
	} else if (adapts && f->busy_slots > 0 && !a->lookahead.slowed &&
	    (a->lookahead.estimate > 0 || a->prefetch > a->config.load || has_surplus(a, f))) {
		lookahead_reset(&a->lookahead, f->now);
		d.deadline = f->now;
	}
	a->state = next_state(a, f);
	if (adapts)
		adjust_prefetch(a, f);
	d.requeue = select_requeue(a, f, &d.deadline);
	d.ask_peers = a->state <= ADMISSION_YIELDING && is_oversupplied(a, f);
	if (a->state != ADMISSION_OPEN || a->config.ordered)
		return d;
	d.ask_type = (d.ask_peers && f->peers >= PEERS_SOME) || (f->reorders && !a->paused && a->requeue_since != 0);
	d.ask_autodelete = a->paused || (d.ask_peers && f->classic && f->peers == PEERS_SOME);
	return d;
}
