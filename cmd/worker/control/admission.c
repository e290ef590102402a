/* SPDX-License-Identifier: MIT */
/* See admission.h. */
#include "loop/loop.h"
#include "worker/control/admission.h"

enum {
	SHRINK_AFTER_MS = 250,
	RELEASE_MS = 1000,
	YIELDING_REQUEUE_MS = 500,
	/* The wait before an unstarted message is replaced with a copy, or requeued where that may change the order. */
	KEEP_MS = 10000,
	KEEP_SURPLUS_MS = 5 * 60 * 1000	/* the wait before such a copy if no other consumer is idle */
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
	if (a->prefetch < queues)
		return 1;
	/* The first queues share the remainder. */
	return a->prefetch / queues + (queue < a->prefetch % queues ? 1 : 0);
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

bool
admission_delivered(struct admission *a, size_t body_size, bool counted, bool was_idle, int64_t now)
{
	lookahead_delivered(&a->lookahead, body_size, counted, was_idle, now);
	return a->config.ordered || admission_suspended(a) || !counters_at_limit(a->config.counters);
}

void
admission_job_started(struct admission *a, int64_t now)
{
	a->progress_at = now;
}

void
admission_job_ended(struct admission *a, int64_t now)
{
	a->progress_at = now;
	lookahead_job_ended(&a->lookahead, now);
}

void
admission_toggle_pause(struct admission *a)
{
	a->paused = !a->paused;
}

void
admission_set_unhealthy(struct admission *a, bool unhealthy)
{
	a->unhealthy = unhealthy;
}

void
admission_lost(struct admission *a)
{
	if (a->state != ADMISSION_STARTING)
		a->state = ADMISSION_BUSY;
}

static bool
is_full(const struct admission *a, const struct admission_facts *f)
{
	return f->busy_slots >= a->config.slots;
}

/* True if every slot has a long-running job, and the worker has unstarted messages or could get some. */
static bool
is_oversupplied(const struct admission *a, const struct admission_facts *f)
{
	bool shares_queue = a->automatic && !admission_suspended(a) && a->config.queues == 1 && f->replaceable;
	bool all_long = is_full(a, f) && (f->now >= long_at(a) || a->state == ADMISSION_YIELDING);

	return shares_queue && all_long && (f->unstarted + f->counted > 0 || !f->saturated);
}

/* Returns whether other consumers wait for messages.  With several slots and a backlog, none is taken to be waiting. */
static enum admission_peers
waiting_peers(const struct admission *a, const struct admission_facts *f)
{
	return a->state == ADMISSION_OPEN && a->config.slots > 1 && f->backlog ? PEERS_NONE : f->peers;
}

/* True if more messages wait than the subscriptions would deliver again after a requeue. */
static bool
is_surplus(const struct admission *a, size_t waiting)
{
	return waiting > a->config.load * a->config.queues;
}

/*
 * True if the worker may cancel its consumer in favour of others.  That is safe for a quorum queue even if others are
 * not known to exist, as it reports a cancelled consumer until its deliveries are settled.
 */
static bool
may_yield(const struct admission *a, const struct admission_facts *f)
{
	enum admission_peers peers = waiting_peers(a, f);

	if (f->quorum)
		return peers == PEERS_SOME || peers == PEERS_UNKNOWN;
	return f->classic && f->survives_cancel && peers == PEERS_SOME;
}

/* True if a paused or unhealthy worker must be subscribed.  Messages that it only holds do not use up --count. */
static bool
is_needed(const struct admission *a, const struct admission_facts *f)
{
	struct counters begun = *a->config.counters;

	begun.taken -= (int64_t)f->waiting;
	if (counters_at_limit(&begun))
		return false;
	/* While the answer is pending, the worker neither cancels nor subscribes. */
	if (f->need == NEED_PENDING)
		return a->state == ADMISSION_OPEN;
	return f->need == NEED_CONSUMER;
}

/*
 * With --order-by, a stopping worker stays subscribed until handover.c cancels.  The exception is when the last jobs of
 * --max-jobs fill the prefetch: cancelling before their acks means that no further message arrives.
 */
static bool
awaits_handover(const struct admission *a, const struct admission_facts *f)
{
	bool last_acks = f->all_acked && f->saturated && counters_all_started(a->config.counters);

	return a->config.ordered && !f->handover_cancels && !last_acks;
}

static bool
may_begin(const struct admission *a, const struct admission_facts *f)
{
	bool is_time = f->start_at != -1 && f->now >= f->start_at;

	return is_time && f->ready && !a->paused;
}

static enum admission_state
next_state(const struct admission *a, const struct admission_facts *f)
{
	if (f->stopping)
		return a->state == ADMISSION_OPEN && awaits_handover(a, f) ? ADMISSION_OPEN : ADMISSION_CLOSED;
	if (a->state == ADMISSION_STARTING)
		return may_begin(a, f) ? ADMISSION_OPEN : ADMISSION_STARTING;
	if (!a->config.ordered && admission_suspended(a))
		return is_needed(a, f) ? ADMISSION_OPEN : ADMISSION_CLOSED;
	if (!a->config.ordered && counters_at_limit(a->config.counters))
		return ADMISSION_CLOSED;
	if (a->state >= ADMISSION_BUSY && is_full(a, f))
		return ADMISSION_BUSY;
	return is_oversupplied(a, f) && may_yield(a, f) ? ADMISSION_YIELDING : ADMISSION_OPEN;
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

static void
adjust_prefetch(struct admission *a, const struct admission_facts *f)
{
	const struct admission_config *c = &a->config;
	size_t ahead = lookahead_within(&a->lookahead, c->counters), sum = rounded(ahead / c->queues) + c->load;
	size_t wanted = sum < UINT16_MAX ? sum : UINT16_MAX;
	bool needed = wanted >= a->prefetch || (2 * wanted > a->prefetch && wanted > c->load);
	bool urgent = a->lookahead.slowed || ahead < a->lookahead.estimate;
	bool may_shrink = urgent || (!needed && f->now - a->needed_at >= SHRINK_AFTER_MS);
	/* Quick failures must not raise the prefetch: in an outage, each extra message is out of a peer's reach. */
	bool may_grow = !f->outage_suspected;

	if (needed)
		a->needed_at = f->now;
	if (wanted > a->prefetch ? may_grow : may_shrink)
		a->prefetch = wanted;
}

/* Stops prefetching ahead once the running jobs prove long.  Returns when to decide again; -1: no time is set. */
static int64_t
watch_jobs(struct admission *a, const struct admission_facts *f)
{
	bool took_ahead = a->lookahead.estimate > 0 || a->prefetch > a->config.load || is_surplus(a, f->unstarted);

	if (f->now < long_at(a))
		return long_at(a);
	if (a->lookahead.slowed || !took_ahead)
		return -1;
	lookahead_reset(&a->lookahead, f->now);
	return f->now;
}

/*
 * Returns how long unstarted messages stay before they are requeued; -1: for good.  Deliveries in flight come from
 * behind them in the queue, and are awaited to keep the order.  A quorum queue loses the order if a message is requeued
 * twice, so excess messages also wait until it is clear whether the worker will cancel its consumer.
 */
static int64_t
unstarted_delay(const struct admission *a, const struct admission_facts *f)
{
	bool surplus = a->lookahead.slowed && is_surplus(a, f->unstarted);
	bool unfair = is_oversupplied(a, f) && f->now >= long_at(a);
	bool may_yet_yield = unfair && !f->classic && waiting_peers(a, f) != PEERS_NONE;

	if (f->unstarted == 0 || !(surplus || unfair))
		return -1;
	if (a->state != ADMISSION_OPEN && f->consuming)
		return -1;
	if (a->state != ADMISSION_OPEN)
		return f->reorders ? KEEP_MS : 0;
	if (f->changing || f->prefetch > a->prefetch)
		return -1;
	if (!surplus)
		return f->classic && waiting_peers(a, f) >= PEERS_SOME ? YIELDING_REQUEUE_MS : -1;
	if (f->reorders || may_yet_yield)
		return KEEP_MS;
	return f->saturated ? 0 : lookahead_long_ms(&a->lookahead);
}

/*
 * Some unstarted messages cannot be requeued for other workers, as that might exceed their delivery limit.  They can
 * only leave as copies, which go to the end of the queue.  Returns the time for that, or -1 to keep them.
 *
 * They leave if a peer is waiting and the queue is empty, because no other message can then overtake the copies.
 * Otherwise they leave only if the worker holds more of them than it needs.
 */
static int64_t
replace_at(const struct admission *a, const struct admission_facts *f)
{
	bool peer_waits = a->state == ADMISSION_YIELDING && !f->consuming && !f->backlog;

	if (f->counted > 0 && peer_waits)
		return f->counted_since + KEEP_MS;
	if (!is_surplus(a, f->counted))
		return -1;
	return f->counted_since + (a->config.queues > 1 ? KEEP_MS : KEEP_SURPLUS_MS);
}

/* True once a requeue has been wanted for `delay_ms' without a break; -1: none is wanted.  May advance the deadline. */
static bool
requeue_is_due(struct admission *a, int64_t delay_ms, int64_t now, int64_t *deadline)
{
	int64_t since = a->requeue_since != 0 ? a->requeue_since : now;

	a->requeue_since = 0;
	if (delay_ms < 0)
		return false;
	if (now < since + delay_ms) {
		a->requeue_since = since;
		*deadline = loop_earlier(*deadline, since + delay_ms);
		return false;
	}
	if (delay_ms > 0)
		*deadline = loop_earlier(*deadline, now + delay_ms);
	return true;
}

static enum admission_requeue
select_requeue(struct admission *a, const struct admission_facts *f, int64_t *deadline)
{
	bool ending = f->stopping || counters_all_started(a->config.counters);
	int64_t copy_at = replace_at(a, f);

	if (a->config.ordered && f->stopping && f->in_progress == 0)
		return REQUEUE_HANDOVER;
	if (a->config.ordered)
		return ending ? REQUEUE_NOTHING : REQUEUE_MARKED;
	if (ending || (a->paused && a->state != ADMISSION_OPEN))
		return REQUEUE_WAITING;
	if (admission_suspended(a))
		return REQUEUE_MARKED;
	if (copy_at != -1 && copy_at <= f->now)
		return REQUEUE_COUNTED;
	*deadline = loop_earlier(*deadline, copy_at);
	return requeue_is_due(a, unstarted_delay(a, f), f->now, deadline) ? REQUEUE_UNSTARTED : REQUEUE_MARKED;
}

/* Peers matter to a worker that could yield to them, or offer them its failed messages. */
static bool
depends_on_peers(const struct admission *a, const struct admission_facts *f)
{
	if (a->state == ADMISSION_BUSY || a->state == ADMISSION_CLOSED)
		return false;
	return is_oversupplied(a, f) || (f->breaker_open && a->automatic);
}

/* Chooses what to ask the broker.  Probes leave an error in its log, so each waits until a decision depends on it. */
static void
select_questions(const struct admission *a, const struct admission_facts *f, struct admission_decision *d)
{
	bool wants_to_yield = is_oversupplied(a, f) && waiting_peers(a, f) >= PEERS_SOME;
	bool holds_for_order = f->reorders && !admission_suspended(a) && a->requeue_since != 0;
	bool holds_while_suspended = a->unhealthy || f->need == NEED_CONSUMER;

	d->ask_peers = depends_on_peers(a, f);
	if (a->state != ADMISSION_OPEN || a->config.ordered)
		return;
	d->ask_type = wants_to_yield || holds_for_order || holds_while_suspended;
	d->ask_shared_type = f->breaker_open;
	d->ask_autodelete = wants_to_yield && f->classic && f->peers == PEERS_SOME;
}

/* True if a new message could start.  While the circuit breaker is open, one untried message is enough. */
static bool
wants_refill(const struct admission *a, const struct admission_facts *f)
{
	if (is_full(a, f) || admission_suspended(a))
		return false;
	return !f->breaker_open || f->needs_untried;
}

struct admission_decision
admission_decide(struct admission *a, const struct admission_facts *f)
{
	struct admission_decision d = { .refill = wants_refill(a, f), .deadline = -1 };
	bool adapts = a->automatic && !f->stopping;

	a->lookahead.round_trip_ms = f->round_trip_ms;
	a->lookahead.capacity = (uint64_t)f->capacity;
	if (f->start_at > f->now)
		d.deadline = f->start_at;
	if (adapts && f->busy_slots > 0)
		d.deadline = watch_jobs(a, f);
	a->state = next_state(a, f);
	if (adapts)
		adjust_prefetch(a, f);
	d.requeue = select_requeue(a, f, &d.deadline);
	select_questions(a, f, &d);
	if (admission_suspended(a) && !a->config.ordered) {
		d.ask_peers = !f->stopping;
		if (a->state == ADMISSION_OPEN)
			d.release = requeue_is_due(a, RELEASE_MS, f->now, &d.deadline);
		else
			d.release = a->unhealthy;
	}
	return d;
}
