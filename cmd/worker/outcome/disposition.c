/* SPDX-License-Identifier: MIT */
/* See disposition.h. */
#include <sys/param.h>

#include "worker/outcome/disposition.h"
#include "worker/retry/policy.h"

enum { MIN_DEFER_MS = 1000 };
enum { MAX_HOLD_MS = 5 * 60 * 1000 };	/* well below the broker's default consumer timeout */

#define NOTHING		((struct disposition){ .action = DO_NOTHING })
#define SETTLE(how)	((struct disposition){ .action = DO_SETTLE, .fate = (how) })
#define COPY(to)	((struct disposition){ .action = DO_COPY, .target = (to) })
#define AFTER(ms, what)	((struct disposition){ .action = (what), .delay_ms = (ms) })

/*
 * True if a job that asked for a later retry gets it without using an attempt.  That needs retry queues; a queue that
 * delays natively counts every attempt.
 */
static bool
is_postponed(const struct disposition_facts *f)
{
	return f->action == ACTION_LATER && f->has_attempts && !policy_native() && f->postponements < POLICY_LATER_MAX;
}

/*
 * Decides how to requeue a message.  One with an --order-by key stays until the worker stops, or the next message of
 * that key would overtake it.  A requeue may count against the delivery limit only if --delivery-limit states that, or
 * the queue dead-letters to QUEUE.dead.  Since RabbitMQ 4.3, basic.nack does not count.
 */
static struct disposition
requeue(const struct disposition_facts *f)
{
	bool at_fault = f->action != ACTION_NACK_REQUEUE && f->action != ACTION_STOP && !is_postponed(f);
	struct disposition d = SETTLE(FATE_REQUEUE);

	if (f->keyed && !f->stopping)
		return AFTER(MAX(policy_delay(MAX(f->attempt, 1)), MIN_DEFER_MS), DO_DEFER);
	if (f->keyed || !f->has_attempts || !(at_fault || f->counted))
		return d;
	if (f->dead_route == PROBE_YES && !f->limit_stated && f->attempts_given && f->action == ACTION_REJECT_REQUEUE)
		return SETTLE(FATE_REQUEUE_COUNTED);
	if (f->dead_route == PROBE_YES || f->limit_stated)
		return at_fault ? SETTLE(FATE_REQUEUE_FAILED) : d;
	if (f->dead_route == PROBE_PENDING && !f->stopping)
		return AFTER(0, DO_PROBE);
	if (f->counted && !f->cannot_replace && !policy_native())
		d = SETTLE(FATE_REPLACE);
	else if (f->counted && !f->at_limit && !f->stopping)
		d = AFTER(MIN_DEFER_MS, DO_DEFER);
	d.evades_limit = true;
	return d;
}

/*
 * Delays a failed message that cannot go to a retry queue.  It is retried in this worker if it has an --order-by key.
 * Near its delivery limit or in an outage, it stays for as long as is safe.  Otherwise it is requeued after the delay.
 */
static struct disposition
back_off(const struct disposition_facts *f)
{
	bool stays = f->keyed || (f->worn && f->cannot_publish) ||
	    (f->kept && (f->worn || f->breaker_open) && f->held_ms < MAX_HOLD_MS);
	int64_t delay = f->requested_ms > 0 ? MIN(f->requested_ms, MAX_HOLD_MS) : policy_backoff(f->backoffs);
	struct disposition d = f->at_limit || f->stopping ? requeue(f) : AFTER(delay, stays ? DO_RETRY : DO_BACK_OFF);

	d.uses = USES_BACKOFF;
	return d;
}

/*
 * Returns the delay before the next attempt.  A short delay that the job asked for is met exactly.  A longer one gets
 * the shortest retry queue that is long enough, or else the longest.
 */
static int64_t
next_delay(const struct disposition_facts *f)
{
	int64_t delay = f->action == ACTION_DEAD ? POLICY_DEAD : policy_delay(f->attempt), best = POLICY_DEAD;

	if (is_postponed(f))
		delay = policy_later(f->postponements + 1);
	if (delay == POLICY_DEAD || f->requested_ms == 0)
		return delay;
	if (policy_held(f->requested_ms))
		return MIN(f->requested_ms, MAX_HOLD_MS);
	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		if (best < f->requested_ms ? delay > best : delay >= f->requested_ms && delay < best)
			best = delay;
	return best != POLICY_DEAD ? best : policy_options.hold;
}

static bool
may_copy(const struct disposition_facts *f)
{
	return f->has_attempts && !f->keyed && !policy_native();
}

/*
 * Sends away a retry that cannot run in this worker.  Any retry queue outlasts a short delay; without one, the worker
 * has to wait.  The copy is optional if it only keeps a later stop, limit or pause from losing the attempt count.
 */
static struct disposition
move_out(const struct disposition_facts *f, int64_t remaining_ms)
{
	struct disposition d = COPY(policy_exit_delay());

	d.optional = !f->last_allowed && (f->stopping || (f->at_limit && d.target == POLICY_NO_DELAY) ||
	    f->event == EVENT_SUSPENDED || f->event == EVENT_YIELDED);
	d.delay_ms = d.target == POLICY_NO_DELAY && remaining_ms <= f->max_wait_ms ? remaining_ms : 0;
	return d;
}

static struct disposition
count_failure(const struct disposition_facts *f)
{
	int64_t delay = next_delay(f);
	bool native = policy_native() && delay != POLICY_DEAD, postponed = is_postponed(f);
	struct disposition d = AFTER(delay, DO_RETRY);

	if (native && !f->native_fails)
		d = SETTLE(FATE_REQUEUE_DELAYED);
	else if (!native && !policy_held(delay))
		d = COPY(delay);
	else if (may_copy(f) && f->event == EVENT_CHARGED)
		d = move_out(f, 0);
	else if (may_copy(f) && f->at_limit && (!postponed || f->unsaved || policy_exit_delay() != POLICY_NO_DELAY))
		d = move_out(f, postponed ? 0 : delay);
	else if (f->at_limit || f->stopping)
		d = requeue(f);
	d.optional |= f->beyond_limit;	/* a run beyond --max-jobs must not change the exit status */
	d.uses = postponed ? USES_POSTPONEMENT : USES_ATTEMPT;
	return d;
}

static struct disposition
evict(const struct disposition_facts *f)
{
	const struct disposition d = move_out(f, f->remaining_ms);

	if (may_copy(f) && f->at_limit && f->unsaved)
		return d.delay_ms > 0 ? NOTHING : d;
	if (f->event == EVENT_DUE)
		return NOTHING;
	if (f->stopping)
		return requeue(f);
	return may_copy(f) && d.target != POLICY_NO_DELAY && !f->unhealthy ? d : NOTHING;
}

/*
 * A failed batch is retried one message at a time, even if its exit status means "do not retry". After a time limit,
 * only copies can tell the next worker to do that.  They lose their place in the queue, so the batch is first requeued
 * once.
 */
static struct disposition
after_failure(const struct disposition_facts *f)
{
	bool batch = f->event == EVENT_BATCH_FAILED;
	bool retried = f->action == ACTION_DEAD ? batch || !f->has_attempts :
	    f->action <= ACTION_LATER && !is_postponed(f);

	if (retried && f->unhealthy && f->excuses < POLICY_EXCUSES)
		return (struct disposition){ DO_RETRY, .uses = USES_EXCUSE };
	if (batch && retried && f->stopping && f->at_limit && f->max_wait_ms > 0 && f->redelivered && may_copy(f))
		return (struct disposition){ DO_COPY, .target = POLICY_NO_DELAY, .optional = true };
	if (batch)
		return retried ? AFTER(0, DO_SPLIT) : NOTHING;
	if (f->action == ACTION_REJECT || f->action == ACTION_NACK)
		return SETTLE(f->action == ACTION_REJECT ? FATE_REJECT : FATE_NACK);
	if (f->action > ACTION_LATER)
		return requeue(f);
	if (f->excused && !f->at_limit && !f->stopping && f->kept && (f->has_attempts || f->requested_ms == 0))
		return AFTER(0, DO_RETRY);
	return f->has_attempts ? count_failure(f) : back_off(f);
}

/*
 * Lets go of a message that the circuit breaker has held.  It may be left to other workers repeatedly, so that must not
 * use up a delivery limit.  With --retry-type=native, a copy would reset the attempts.
 */
static struct disposition
release(const struct disposition_facts *f)
{
	bool offer = f->event == EVENT_OFFERED;

	if (f->has_attempts && f->event == EVENT_CHARGED)
		return count_failure(f);
	if (may_copy(f))
		return COPY(offer ? POLICY_NO_DELAY : policy_exit_delay());
	if (f->keyed || (f->worn && f->cannot_publish))
		return NOTHING;
	return SETTLE(offer && f->counted && !f->cannot_replace && !policy_native() ? FATE_REPLACE : FATE_REQUEUE);
}

/*
 * Decides on a waiting message of a paused or unhealthy worker.  An outage can repeat this without end, so it must not
 * use up a delivery limit.  A worker that stays subscribed to a quorum queue lets go only in time for the default
 * consumer timeout, or after a shorter one has counted against the message.
 */
static struct disposition
suspend(const struct disposition_facts *f)
{
	bool holds = f->event == EVENT_SUSPENDED && f->may_be_quorum;

	if (f->keyed || (holds && f->held_ms < MAX_HOLD_MS && !f->timed_out))
		return NOTHING;
	if (may_copy(f) && f->unsaved)
		return move_out(f, 0);
	if (!holds && !f->counted)
		return SETTLE(FATE_REQUEUE);
	return f->cannot_replace || policy_native() ? NOTHING : SETTLE(FATE_REPLACE);
}

struct disposition
disposition_decide(const struct disposition_facts *f)
{
	switch (f->event) {
	case EVENT_FAILED:
	case EVENT_BATCH_FAILED:
		return after_failure(f);
	case EVENT_REQUEUE:
		return requeue(f);
	case EVENT_DUE:
	case EVENT_NO_SLOT:
		return evict(f);
	case EVENT_RELEASED:
	case EVENT_OFFERED:
	case EVENT_CHARGED:
		return release(f);
	case EVENT_SUSPENDED:
	case EVENT_YIELDED:
		return suspend(f);
	case EVENT_UNDELAYED:
		return (struct disposition){ DO_RETRY, .delay_ms = policy_delay(f->attempt), .uses = USES_ATTEMPT };
	case EVENT_COPY_FAILED:
		return back_off(f);
	default:
		return NOTHING;
	}
}
