/* SPDX-License-Identifier: MIT */
/* See finish.h. */
#include "worker/control/finish.h"

enum {
	SILENT_MS = 10 * 1000,	/* the longest wait that is not announced */
	SETTLE_ROUNDS = 6,
	LATE_ROUNDS = 5 * 1000 / FINISH_ROUND_MS,
	/*
	 * The count at which to give up on a missing job: after RabbitMQ's
	 * dead_letter_worker_publisher_confirm_timeout.
	 */
	LAST_ROUND = 200 * 1000 / FINISH_ROUND_MS
};

void
finish_lost(struct finish *f, int64_t until, bool had_delivered)
{
	f->redelivery_until = until;
	if (!had_delivered)
		f->blind_until = until;
}

static struct finish_decision
wait_for(enum finish_cause cause, bool announce, int64_t wait_ms)
{
	return (struct finish_decision){ FINISH_WAIT, cause, announce, wait_ms };
}

/*
 * Decides how long to wait for retried or requeued jobs that have not come back.  The limits are numbers of queue
 * counts, so that time passes only while the broker answers.
 */
static struct finish_decision
account(const struct finish_facts *f)
{
	bool retries = f->missing_retries > 0;
	enum finish_cause cause = retries ? CAUSE_MISSING_RETRIES : CAUSE_MISSING_REQUEUES;
	unsigned limit = retries || f->may_delay ? LAST_ROUND : LATE_ROUNDS;

	if (f->dead_lettered >= f->missing_retries + f->missing_requeues && f->rounds >= SETTLE_ROUNDS)
		return (struct finish_decision){ .verdict = FINISH_UNDONE, .cause = cause };
	if (f->rounds < limit)
		return wait_for(cause, f->rounds >= LATE_ROUNDS, (int64_t)limit * FINISH_ROUND_MS);
	return (struct finish_decision){ .verdict = retries ? FINISH_IN_DOUBT : FINISH_UNDONE, .cause = cause };
}

/* retries_unknown is ignored in the first round, whose counts of the retry queues are never verified. */
static struct finish_decision
decide_done(const struct finish *state, const struct finish_facts *f)
{
	int64_t hidden_ms = f->hidden_until - f->now;
	int64_t redelivery_ms = (f->may_owe ? state->redelivery_until : state->blind_until) - f->now;

	if (f->at_limit && (f->has_ready || f->retries > 0))
		return (struct finish_decision){ .verdict = FINISH_UNDONE, .cause = CAUSE_JOBS };
	if (!f->empty)
		return wait_for(CAUSE_JOBS, false, 0);
	if (f->retries_unknown && f->rounds > 0)
		return wait_for(CAUSE_UNCOUNTED_RETRIES, f->quiet_ms >= SILENT_MS, 0);
	if (hidden_ms > 0)
		return wait_for(CAUSE_HIDDEN_RETRIES, f->terminal || hidden_ms > SILENT_MS, hidden_ms);
	if (f->retries > 0)
		return wait_for(CAUSE_RETRIES, f->terminal, 0);
	if (f->may_be_held && redelivery_ms > 0)
		return wait_for(CAUSE_LOST_CONNECTION, true, redelivery_ms);
	if (f->missing_retries + f->missing_requeues > 0)
		return account(f);
	if (f->settles && f->rounds < SETTLE_ROUNDS)
		return wait_for(CAUSE_SETTLING, false, 0);
	if (f->stranded > 0)
		return wait_for(CAUSE_STRANDED_RETRIES, f->terminal || f->quiet_ms >= SILENT_MS, 0);
	if (f->undelivered)
		return (struct finish_decision){ .verdict = FINISH_UNDONE };
	if (f->may_be_fed && f->rounds < SETTLE_ROUNDS)
		return (struct finish_decision){ .verdict = FINISH_TENTATIVE };
	return (struct finish_decision){ .verdict = FINISH_DONE };
}

struct finish_decision
finish_decide(struct finish *f, const struct finish_facts *facts)
{
	struct finish_decision d = { .verdict = FINISH_DONE };

	if (f->mode == FINISH_WHEN_DONE)
		d = decide_done(f, facts);
	else if (!facts->empty)
		d = wait_for(CAUSE_JOBS, false, 0);
	else if (facts->requeue_pending)
		d = wait_for(CAUSE_SETTLING, false, 0);
	d.announce = d.announce && (f->announced & 1U << d.cause) == 0;
	f->announced |= (unsigned)d.announce << d.cause;
	return d;
}
