/* SPDX-License-Identifier: MIT */
/* See failure.h. */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "loop/loop.h"
#include "message/headers.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/job/exit_map.h"
#include "worker/outcome/failure.h"

enum { MAX_DELAY_MS = 5 * 60 * 1000 };	/* in the worker; well below the broker's default consumer timeout */
enum { LONG_AGO = 1 };			/* for failed_at */

static const char no_slot[] = "this worker has no free slot for its retry";

/* After the delay, the task is retried in this worker or else requeued. */
static void
delay_task(struct outcomes *o, struct task *t, int64_t delay_ms, bool retry_here)
{
	outcome_log(o, t, retry_here ? "retry" : "requeued");
	t->again = retry_here;
	schedule_rest(o->schedule, t, (t->batch_ended != 0 ? t->batch_ended : rmq_now()) + delay_ms);
	t->batch_ended = 0;
}

/* With --count, or after the last start of --max-jobs, a message gets no second attempt in this worker. */
static bool
is_limited(const struct outcomes *o)
{
	return o->counters->max_taken >= 0 || counters_all_started(o->counters);
}

static bool
can_wait(const struct outcomes *o)
{
	return !shutdown_requested(o->shutdown) && !is_limited(o);
}

static bool
may_requeue(const struct outcomes *o, const struct task *t)
{
	return !t->worn || !unsettled_errors(o->unsettled).cannot_publish;
}

/* A message stays if others wait for its key.  Near its delivery limit or in an outage, it stays as long as is safe. */
void
failure_back_off(struct outcomes *o, struct task *t, const char *warning)
{
	int64_t delay = policy_failed(&o->policy, t->message);
	bool stays = t->key != NULL || !may_requeue(o, t) ||
	    (t->copy != NULL && (t->worn || o->breaker.open) && rmq_now() - t->since < MAX_DELAY_MS);

	if (!can_wait(o)) {
		tool_warn("%s; it goes back to its queue", warning);
		if (tool_has_terminal())
			copies_warn_off(t->copies);
		outcome_dispose(o, t, FATE_REQUEUE_FAILED);
		return;
	}
	if (t->requested_ms > 0)
		delay = loop_earlier(t->requested_ms, MAX_DELAY_MS);
	tool_warn("%s; %s in %g s", warning, stays ? "trying again" : "it goes back to its queue",
	    (double)delay / 1000);
	copies_warn_off(t->copies);
	delay_task(o, t, delay, stays);
}

static void
start_transfer(struct outcomes *o, struct task *t, const char *warning, int64_t delay)
{
	char target[POLICY_NAME];

	copies_target(t->copies, delay, target);
	tool_warn("%s; it goes to '%s'", warning, target);
	if (t->errors != NULL && t->failure.said == NULL)
		t->failure.said = tail_text(&t->errors->tail);
	t->failure.delay = delay;
	t->failure.opened = t->offered_at != 0 && delay == POLICY_NO_DELAY && o->breaker.open ?
	    time(NULL) - (rmq_now() - o->breaker.changed_at) / 1000 : 0;
	schedule_move(o->schedule, t, TASK_COPYING);
	t->until = 0;
}

static bool
is_movable(const struct task *t)
{
	return (t->state == TASK_WAITING || (t->state == TASK_RESTING && t->again)) && t->attempt > 0 &&
	    t->copies->state == COPIES_ON && policy_queued_delay(0) != POLICY_DEAD;
}

/* A retry is overdue when the first retry queue would have returned it.  During an outage, none is. */
int64_t
failure_move_at(const struct outcomes *o, size_t load)
{
	const struct task *t;
	int64_t since = -1;
	size_t n = 0;

	SCHEDULE_FOREACH_IN(t, o->schedule, TASK_WAITING)
		if (is_movable(t)) {
			since = loop_earlier(since, t->until);
			n++;
		}
	return n > load && !o->breaker.open ? since + policy_queued_delay(0) : -1;
}

/* The start of a warning, valid until the next call. */
static const char *
about(const struct task *t, const char *why)
{
	static char warning[TASK_CALLED_SIZE + 100];

	snprintf(warning, sizeof warning, "%s: %s", task_called(t), why);
	return warning;
}

static void
move_retry(struct outcomes *o, struct task *t, const char *why, int64_t delay)
{
	t->attempt -= !t->put_off;	/* The next attempt was already counted. */
	start_transfer(o, t, about(t, why), delay);
}

void
failure_move_retries(struct outcomes *o)
{
	struct task *t;

	SCHEDULE_FOREACH(t, o->schedule)
		if (is_movable(t))
			move_retry(o, t, no_slot, policy_exit_delay());
}

/* A short delay is exact.  A longer one takes the shortest retry queue that is long enough, or else the longest. */
static int64_t
nearest_delay(int64_t requested_ms)
{
	int64_t best = POLICY_DEAD, delay;

	if (policy_held(requested_ms))
		return loop_earlier(requested_ms, MAX_DELAY_MS);
	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		if (best < requested_ms ? delay > best : delay >= requested_ms && delay < best)
			best = delay;
	return best != POLICY_DEAD ? best : policy_options.hold;
}

static int64_t
next_delay(struct task *t)
{
	int64_t delay;

	if (t->put_off)
		delay = policy_later(++t->later);
	else
		delay = t->failure.reason != NULL ? POLICY_DEAD : policy_delay(t->attempt);
	if (delay != POLICY_DEAD && t->requested_ms > 0)
		delay = nearest_delay(t->requested_ms);
	if (delay == POLICY_DEAD && t->failure.reason == NULL)
		t->failure.reason = "attempts";
	return delay;
}

/* The delay may come from a policy, which AMQP does not show: only an early redelivery reveals that there is none. */
bool
failure_delay_early(struct outcomes *o, struct task *t)
{
	unsigned attempt = policy_undelayed(&o->policy, t->message, t->since);

	if (attempt == 0)
		return false;
	if (!t->copies->undelayed)
		tool_warn("warning: queue '%s' does not delay failed messages, so they wait in the worker "
		    "(--retry-type=native needs a quorum queue with delayed retry)", t->copies->queue);
	t->copies->undelayed = true;
	t->attempt = attempt + 1;
	delay_task(o, t, policy_delay(attempt), true);
	return true;
}

/* `must_leave': the message may not wait in the worker, however short its delay. */
static void
follow_policy(struct outcomes *o, struct task *t, const char *warning, bool must_leave)
{
	int64_t delay = next_delay(t);
	bool native = policy_native() && delay != POLICY_DEAD;
	bool at_limit = wear_limit_stated() && wear_limit() >= 0 && t->attempt > wear_limit();

	if (native && !t->copies->undelayed && !at_limit) {
		tool_warn("%s; the broker will redeliver it after a delay", warning);
		policy_rejected(&o->policy, t->message, t->attempt, rmq_now());
		outcome_dispose(o, t, FATE_REQUEUE_DELAYED);
	} else if (!native && !policy_held(delay)) {
		start_transfer(o, t, warning, delay);
	} else if (!native && must_leave) {
		start_transfer(o, t, warning, policy_exit_delay());
	} else if (!can_wait(o)) {
		failure_back_off(o, t, warning);
	} else {
		tool_warn("%s; trying again in %g s", warning, (double)delay / 1000);
		t->attempt += !t->put_off;
		delay_task(o, t, delay, true);
	}
}

static bool
asks_for_later(const struct task *t)
{
	return result_has_status(t->result) && exit_map_action(t->result) == ACTION_LATER;
}

/* Records the failure.  Returns true if it is blamed on an outage. */
static bool
consult_breaker(struct outcomes *o, struct task *t)
{
	enum breaker_event event = BREAKER_UNCHANGED;
	int64_t now = rmq_now();
	bool excused;

	if (t->failed_at == 0)
		t->failed_at = policy_failed_at(&o->policy, t->message);
	if (!shutdown_requested(o->shutdown))
		event = breaker_failed(&o->breaker, t, asks_for_later(t), now);
	if (event == BREAKER_OPENED) {
		tool_warn("%d different messages failed in a row: pausing, then running one job at a time until one "
		    "succeeds; %sstatus 65, or --exit-map 1=dead, sets a hopeless message aside at once", BREAKER_LIMIT,
		    t->copies->state == COPIES_ON ? "" : "with retry queues, ");
	} else if (event == BREAKER_OPENED_BY_OFFER) {
		tool_warn("a job from a paused worker failed here too: pausing, then running one job at a time until "
		    "one succeeds");
	} else if (event == BREAKER_HALTED) {
		tool_warn("%" PRId64 " different messages failed in a row: stopping (--halt-after)",
		    policy_options.halt_after);
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, EX_TEMPFAIL);
	}
	excused = breaker_excuses(&o->breaker, t, asks_for_later(t));
	policy_note_failure(&o->policy, t->message, t->failed_at = now);
	return excused;
}

void
failure_handle(struct outcomes *o, struct task *t, const char *fmt, ...)
{
	char why[600], warning[TASK_CALLED_SIZE + sizeof why + 2];
	bool has_attempts = t->copies->state == COPIES_ON && t->attempt > 0;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(why, sizeof why, fmt, ap);
	va_end(ap);
	snprintf(warning, sizeof warning, "%s: %s", task_called(t), why);
	if (!t->put_off) {
		o->counters->failed++;
		t->alone = true;
		t->failure.last = time(NULL);
		if (t->failure.first == 0)
			t->failure.first = t->failure.last;
	}
	if (!t->owned) {
		tool_warn("%s", warning);
		outcome_dispose(o, t, FATE_FORGET);
		return;
	}
	if (consult_breaker(o, t) && can_wait(o) && t->copy != NULL && (has_attempts || t->requested_ms == 0)) {
		tool_warn("%s; holding it for another try", warning);
		copies_warn_off(t->copies);
		delay_task(o, t, 0, true);
	} else if (has_attempts) {
		follow_policy(o, t, warning, is_limited(o) && t->key == NULL &&
		    (!t->put_off || policy_queued_delay(0) != POLICY_DEAD));
	} else {
		failure_back_off(o, t, warning);
	}
}

/* A retry queue returns a copy, which is not marked as redelivered, and can have a new message-id. */
void
failure_recall(struct outcomes *o, struct task *t, const struct rmq_delivery *d)
{
	bool retried = o->breaker.open && rmq_has_header(d->properties, "x-attempt");
	struct rmq_properties p;
	struct rmq_error error = { 0 };
	uint64_t message;
	int64_t failed_at = 0;

	if (!o->breaker.open && (!d->redelivered || o->policy.count == 0))
		return;
	if (!rmq_decode_properties(o->mq, d, &p, &error))
		p = (struct rmq_properties){ 0 };
	message = policy_name(d, &p) + d->consumer;
	if (retried || d->redelivered)
		failed_at = policy_failed_at(&o->policy, message);
	if (retried && failed_at == 0)
		failed_at = LONG_AGO;
	breaker_recall(&o->breaker, t, failed_at, policy_offered_at(&o->policy, message));
	if (o->breaker.open && t->failed_at != 0)
		t->message = message;	/* so that it is not requeued as a surplus, only to be fetched again */
}

/*
 * A copy can wait for hours during an alarm, and the worker needs its other tasks to notice the end of the outage.
 * A counted message that cannot be copied is offered only once, because each requeue wears it.
 */
static bool
may_offer(const struct outcomes *o, const struct task *t)
{
	if (schedule_count(o->schedule, TASK_COPYING) > 0 || !unsettled_idle(o->unsettled))
		return false;
	return !t->counted || !unsettled_errors(o->unsettled).cannot_replace || (t->offered_at == 0 && !t->worn);
}

bool
failure_release(struct outcomes *o, struct task *t, bool peer_idle, int64_t now)
{
	enum breaker_release how = breaker_release(&o->breaker, t, may_requeue(o, t), peer_idle && may_offer(o, t),
	    now);
	bool offered = how != BREAKER_KEEP && t->offered_at != 0;
	const char *why = offered ? "leaving it to another worker" :
	    o->breaker.open ? "held for five minutes while every job failed" : no_slot;

	if (how != BREAKER_KEEP && t->message != 0)
		policy_note_offer(&o->policy, t->message, t->offered_at);
	if (how == BREAKER_CHARGE)
		follow_policy(o, t, about(t, why), t->key == NULL);
	else if (how == BREAKER_MOVE)
		move_retry(o, t, why, offered ? POLICY_NO_DELAY : policy_exit_delay());
	else if (how == BREAKER_REQUEUE)
		outcome_dispose(o, t, FATE_REQUEUE);
	return offered;
}

/* A queue that delays by itself counts every attempt, and without retry queues nothing counts them. */
bool
failure_can_put_off(const struct task *t)
{
	return t->copies->state == COPIES_ON && !policy_native();
}

void
failure_put_off(struct outcomes *o, struct task *t)
{
	struct rmq_properties p;
	struct rmq_error error;
	int64_t n;

	if (!failure_can_put_off(t))
		return;
	if (t->later == 0 && rmq_decode_properties(o->mq, &t->delivery, &p, &error) &&
	    (n = headers_number(p.headers, "x-later", POLICY_LATER_MAX)) > 0)
		t->later = (unsigned)n;
	t->put_off = t->later < POLICY_LATER_MAX;
}
