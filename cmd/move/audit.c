/* SPDX-License-Identifier: MIT */
/* See audit.h. */
#include <sys/param.h>

#include <rmq_probe.h>

#include "move/audit.h"
#include "move/intake.h"
#include "move/mover.h"

enum { ACK_INTERVAL_MS = 1000, NACK_INTERVAL_MS = 100, MIN_EQUAL_GROWTH = 8 };

static uint64_t
acks_sent(const struct mover *m)
{
	return m->ledger.totals.moved - m->ledger.totals.again;
}

/* Counts the acks that may be lost: at most the prefetch, since further deliveries prove that earlier acks arrived. */
static uint64_t
unchecked_acks(const struct mover *m)
{
	return MIN(acks_sent(m) - m->audit.checked.acks, m->source.config.scan.prefetch);
}

static bool
can_count(const struct mover *m)
{
	return m->counted && !m->audit.denied && m->source.link.up && m->source.stage < DRIVER_CLOSING;
}

bool
audit_pending(const struct mover *m)
{
	return can_count(m) && m->source.give_up_at < 0 && m->to->nacks > m->audit.checked.nacks;
}

static bool
may_await_retry(const struct mover *m)
{
	return m->to->nacks > 0 && m->ledger.totals.in_flight > 0;
}

/* A refused copy can be dead-lettered to the source after its nack, so counting goes on while copies await a retry. */
int64_t
audit_time(const struct mover *m)
{
	const struct audit *a = &m->audit;

	if (!can_count(m) || m->empty.waiting > 0 || driver_is_between_pages(&m->source))
		return -1;
	if (audit_pending(m) || may_await_retry(m))
		return a->asked_at + NACK_INTERVAL_MS;
	if (!driver_stopping(&m->source) && unchecked_acks(m) > 0)
		return a->asked_at + ACK_INTERVAL_MS;
	return -1;
}

void
audit_asked(struct mover *m)
{
	m->audit.asked = (struct audit_marks){ acks_sent(m), m->to->nacks };
	m->audit.asked_at = rmq_now();
}

/*
 * Has the source grown by exactly one message for each nack, in two rounds of retries, and never by more?  One round
 * is not enough, because a steady publisher meets the number of nacks once by chance.
 */
static bool
follows_nacks(struct audit *a, uint64_t growth, uint64_t nacks)
{
	if (growth > nacks)
		a->equal_at = 0;
	else if (growth == nacks && a->equal_at == 0)
		a->equal_at = nacks;
	return growth == nacks && nacks > a->equal_at && nacks >= MIN_EQUAL_GROWTH;
}

/* Growth of the source could also be due to publishers, so it takes more evidence to blame the target. */
static bool
blames_target(const struct mover *m, bool grew_with_nacks)
{
	if (m->audit.added > 0)		/* an earlier count had the evidence */
		return true;
	if (m->ledger.totals.stayed[STAY_REPEATED] > 0)		/* a moved message came back */
		return true;
	return m->audit.dead_letters || grew_with_nacks;
}

static bool
has_messages_left(const struct mover *m)
{
	return m->repeats.expected > 0 || !intake_is_empty(m);
}

/* Stops the move if the target seems to dead-letter refused copies back into the source. */
static void
check_growth(struct mover *m, uint32_t ready)
{
	struct audit *a = &m->audit;
	uint64_t growth = repeats_growth(&m->repeats, ready);
	uint64_t added = MIN(growth, m->to->nacks);
	bool grew_with_nacks = follows_nacks(a, growth, m->to->nacks);

	if (added <= a->added || !blames_target(m, grew_with_nacks))
		return;
	a->added = added;
	if (!driver_stopping(&m->source) && has_messages_left(m))
		a->stopped_early = true;
	target_stop_retrying(m->to);
	driver_stop(&m->source);
}

void
audit_answered(struct mover *m, const struct rmq_event *answer)
{
	struct audit *a = &m->audit;

	a->checked.nacks = a->asked.nacks;
	a->denied = answer->count == RMQ_COUNT_NONE;
	if (answer->count == RMQ_COUNT_UNKNOWN) {
		if (a->unknown_since == 0 && !driver_stopping(&m->source))
			a->unknown_since = rmq_now();
		return;
	}
	a->unknown_since = 0;
	if (a->checked.acks < a->asked.acks && rmq_queue_type(m->from, 0) == RMQ_QUEUE_CLASSIC)
		a->checked.acks = a->asked.acks;
	if (!a->denied)
		check_growth(m, answer->messages);
}

void
audit_delivered(struct mover *m, const struct rmq_delivery *d)
{
	struct audit *a = &m->audit;

	a->unknown_since = 0;
	if (m->received == 1 && m->ledger.totals.moved == 0)
		a->dead_letters = m->plan->origin != ORIGIN_NONE || rmq_has_header(d->properties, "x-death") ||
		    rmq_has_header(d->properties, "x-dead-reason");
}

/* Whether the source queue got all acks before its deliveries were lost. */
static bool
acks_were_kept(const struct mover *m)
{
	const struct link *link = &m->source.link;

	/* A new channel, which can hit a limit, is opened only after a cancel that has followed all acks. */
	if (link->cause == RMQ_REFUSAL_LIMIT)
		return true;
	if (!link->taken_back)		/* the connection was lost */
		return false;
	if (link->cause == RMQ_REFUSAL_ACK_TIMEOUT)
		return true;
	/* A quorum queue's acks survive a cancelled subscription.  An unreachable classic queue may lack them. */
	return rmq_queue_type(m->from, 0) == RMQ_QUEUE_QUORUM;
}

void
audit_lost(struct mover *m)
{
	struct audit *a = &m->audit;

	if (m->to->ops->effect != NULL && !acks_were_kept(m)) {
		a->lost_acks += unchecked_acks(m);
		/* Those messages will be redelivered.  After a lost connection, move_disown() accounts for that. */
		if (m->source.link.taken_back)
			repeats_expect(&m->repeats, unchecked_acks(m));
	}
	a->checked.acks = acks_sent(m);
	a->unknown_since = 0;
}

uint64_t
audit_unverified(const struct mover *m)
{
	bool has_answered = m->audit.unknown_since == 0 && m->source.stage >= DRIVER_CLOSED;

	return has_answered ? 0 : unchecked_acks(m);
}
