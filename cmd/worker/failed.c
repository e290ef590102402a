/* SPDX-License-Identifier: MIT */
/*
 * What becomes of a message whose command failed.
 *
 * With the queues of `worker --setup' it is tried again here after a short
 * pause, or a copy of it goes to a queue for longer ones or to the dead.
 * Without them it rests here and goes back to where it came from.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "loop/loop.h"
#include "message/headers.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/worker.h"

enum {
	BREAKER_LIMIT = 10,
	PATIENCE = 5 * 60 * 1000	/* ms: brokers wait for half an hour, unless they are configured otherwise */
};

static void
rest(struct worker *w, struct task *t, int64_t pause, bool again)
{
	log_outcome(w, t, again ? "retry" : "requeued");
	t->again = again;
	schedule_rest(&w->schedule, t, (t->batch_ended != 0 ? t->batch_ended : rmq_now()) + pause);
	t->batch_ended = 0;
}

/* Who counts messages, or commands, wants an answer and no second try. */
static bool
counts(const struct worker *w)
{
	return w->count >= 0 || worker_has_begun_all(w);
}

static bool
has_time(const struct worker *w)
{
	return worker_works(w) && !counts(w);
}

static void
tell_no_policy(struct worker_queue *q)
{
	if (q->policy_told || q->copies.state != COPIES_OFF)
		return;
	q->policy_told = true;
	tool_warn("warning: failed messages return to their queue without limit: %s%s", q->copies.missing,
	    q->denied ? "" : " (worker --setup with the same options declares retry queues)");
}

/*
 * If others wait for it, because they have the same key.  Else not for longer than the broker waits for it, unless it
 * can go nowhere.
 */
static bool
stays_here(const struct worker *w, const struct task *t)
{
	bool cannot_copy = unsettled_errors(w->unsettled).cannot_publish;

	return t->key != NULL || (t->worn && (cannot_copy || rmq_now() - t->since < PATIENCE));
}

void
failed_go_back(struct worker *w, struct task *t, const char *what)
{
	int64_t pause = policy_failed(&w->policy, t->message);
	bool stays = stays_here(w, t);

	if (!has_time(w)) {
		tool_warn("%s; it goes back to its queue", what);
		if (tool_has_terminal())
			tell_no_policy(t->queue);
		settle_reject(w, t);
		return;
	}
	if (t->requested_ms > 0)
		pause = loop_earlier(t->requested_ms, PATIENCE);
	if (w->breaker.open && w->breaker.pause > pause)
		pause = w->breaker.pause;
	tool_warn("%s; %s in %.3g s", what, stays ? "trying again" : "it goes back to its queue",
	    (double)pause / 1000);
	tell_no_policy(t->queue);
	rest(w, t, pause, stays);
}

static void
send_copy(struct worker *w, struct task *t, const char *what, int64_t delay)
{
	char target[POLICY_NAME];

	copies_target(&t->queue->copies, delay, target);
	tool_warn("%s; it goes to '%s'", what, target);
	if (t->errors != NULL && t->failure.said == NULL)
		t->failure.said = tail_text(&t->errors->tail);
	t->failure.delay = delay;
	schedule_move(&w->schedule, t, TASK_COPYING);
	t->until = 0;
}

static bool
could_move(const struct task *t)
{
	bool waits = t->state == TASK_WAITING || (t->state == TASK_RESTING && t->again);

	return waits && t->attempt > 0 && t->queue->copies.state == COPIES_ON;
}

/* As long as a retry queue would keep them.  An outage moves no more than a few. */
int64_t
failed_wait_until(const struct worker *w)
{
	int64_t delay = policy_queued_delay(0), since = -1;
	const struct task *t;
	size_t n = 0;

	if (w->breaker.open || delay == POLICY_DEAD)
		return -1;
	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WAITING)
		if (could_move(t)) {
			since = loop_earlier(since, t->until);
			n++;
		}
	return n > w->load ? since + delay : -1;
}

/* How often they were tried, only a copy tells the next worker. */
void
failed_move_tried(struct worker *w)
{
	int64_t delay = policy_queued_delay(0);
	char what[400];
	struct task *t;

	SCHEDULE_FOREACH(t, &w->schedule) {
		if (!could_move(t) || delay == POLICY_DEAD)
			continue;
		t->attempt -= !t->put_off;	/* the next one was counted already */
		snprintf(what, sizeof what, "%s: this worker has no free slot for its retry", task_called(t));
		send_copy(w, t, what, delay);
	}
}

/* Tried again without counting: it is not the message that is bad. */
static void
hold_for_breaker(struct worker *w, struct task *t, const char *what)
{
	int64_t now = rmq_now();
	int64_t pause = w->breaker.until > now ? w->breaker.until - now : 0;

	if (t->held_since == 0)
		t->held_since = now;
	tool_warn("%s; trying again in %" PRId64 " s", what, (pause + 999) / 1000);
	rest(w, t, pause, true);
}

static void
hold(struct worker *w, struct task *t, const char *what, int64_t delay)
{
	if (!worker_works(w)) {
		tool_warn("%s; it goes back to its queue", what);
		settle_reject(w, t);
		return;
	}
	tool_warn("%s; trying again in %.3g s", what, (double)delay / 1000);
	t->attempt += !t->put_off;
	rest(w, t, delay, true);
}

/* A short delay is exact.  A longer one takes the shortest retry queue that is long enough, else the longest. */
static int64_t
nearest_delay(int64_t requested_ms)
{
	int64_t best = POLICY_DEAD, delay;

	if (policy_held(requested_ms))
		return loop_earlier(requested_ms, PATIENCE);
	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		if (best < requested_ms ? delay > best : delay >= requested_ms && delay < best)
			best = delay;
	return best != POLICY_DEAD ? best : policy_options.hold;
}

/* Pauses that would be spent here are not for who counts: then the message waits in a queue. */
static int64_t
pause_of(const struct worker *w, struct task *t)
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
	if (counts(w) && policy_held(delay) && policy_queued_delay(0) != POLICY_DEAD)
		delay = policy_queued_delay(0);
	return delay;
}

/* The queue knows when it delivers the message again; only the dead are copied, with the reason. */
static void
leave_to_queue(struct worker *w, struct task *t, const char *what)
{
	tool_warn("%s; the broker will redeliver it after a delay", what);
	policy_rejected(&w->policy, t->message, t->attempt, rmq_now());
	settle_delay(w, t);
}

/* The delay may come from a policy, which AMQP does not show: only an early redelivery reveals that there is none. */
bool
failed_undelayed(struct worker *w, struct task *t)
{
	unsigned attempt = policy_undelayed(&w->policy, t->message, t->since);

	if (attempt == 0)
		return false;
	if (!t->queue->undelayed)
		tool_warn("warning: queue '%s' does not delay failed messages, so they wait in the worker "
		    "(--retry-type=native needs a quorum queue with delayed retry)", t->queue->name);
	t->queue->undelayed = true;
	t->attempt = attempt + 1;
	rest(w, t, policy_delay(attempt), true);
	return true;
}

static bool
queue_delays(const struct task *t)
{
	bool at_limit = wear_limit_stated() && wear_limit() >= 0 && t->attempt > wear_limit();

	return !t->queue->undelayed && !at_limit;
}

static bool
says_later(const struct task *t)
{
	return result_has_status(t->result) && exit_map_action(t->result) == ACTION_LATER;
}

static void
follow_policy(struct worker *w, struct task *t, const char *what)
{
	int64_t now = rmq_now(), delay;
	bool native;

	if (t->failure.reason == NULL && has_time(w) && !says_later(t) &&
	    breaker_holds(&w->breaker, t->held_since != 0 ? t->held_since : now, now)) {
		hold_for_breaker(w, t, what);
		return;
	}
	t->held_since = 0;
	delay = pause_of(w, t);
	native = policy_native() && delay != POLICY_DEAD;
	if (native && queue_delays(t))
		leave_to_queue(w, t, what);
	else if (!native && !policy_held(delay))
		send_copy(w, t, what, delay);
	else if (counts(w))
		failed_go_back(w, t, what);
	else
		hold(w, t, what, delay);
}

/* A message that is bad for good, or fails again, says nothing about the others. */
static void
check_breaker(struct worker *w, const struct task *t)
{
	bool halts = policy_options.halt_after > 0;
	unsigned limit = halts ? (unsigned)policy_options.halt_after : BREAKER_LIMIT;

	if (t->failure.reason != NULL || t->state == TASK_JOINED || (!halts && w->count >= 0) || !worker_works(w))
		return;
	if ((t->attempt + t->later > 1 && !w->breaker.open) || (!halts && says_later(t)))
		return;
	if (!breaker_failed(&w->breaker, t->message, limit, rmq_now()))
		return;
	if (halts) {
		tool_warn("%u different messages failed in a row: stopping (--halt-after)", limit);
		worker_stop(w, EX_TEMPFAIL);
	} else
		tool_warn("%u different messages failed in a row: pausing, then running one job at a time "
		    "until one succeeds", limit);
}

static void
note_failure(struct worker *w, struct task *t)
{
	w->fallen++;
	t->alone = true;
	t->failure.last = time(NULL);
	if (t->failure.first == 0)
		t->failure.first = t->failure.last;
}

void
failed_attempt(struct worker *w, struct task *t, const char *fmt, ...)
{
	char why[600], what[900];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(why, sizeof why, fmt, ap);
	va_end(ap);
	snprintf(what, sizeof what, "%s: %s", task_called(t), why);
	if (!t->put_off)
		note_failure(w, t);
	if (t->owned)
		check_breaker(w, t);
	if (!t->owned) {
		tool_warn("%s", what);
		log_outcome(w, t, "lost");
		schedule_remove(&w->schedule, t);
	} else if (t->queue->copies.state == COPIES_ON && t->attempt > 0)
		follow_policy(w, t, what);
	else
		failed_go_back(w, t, what);
}

/* Copies say it of a message that was put off before. */
static unsigned
times_put_off(const struct worker *w, const struct task *t)
{
	struct rmq_properties p = { 0 };
	struct rmq_error e = { 0 };
	int64_t n = -1;

	if (t->later > 0)
		return t->later;
	if (rmq_decode_properties(w->mq, &t->delivery, &p, &e))
		n = headers_number(p.headers, "x-later", POLICY_LATER_MAX);
	return n > 0 ? (unsigned)n : 0;
}

/* A queue that delays by itself counts every attempt, and without retry queues nobody counts them. */
void
failed_later(struct worker *w, struct task *t, const char *how)
{
	if (t->queue->copies.state == COPIES_ON && !policy_native()) {
		t->later = times_put_off(w, t);
		t->put_off = t->later < POLICY_LATER_MAX;
	}
	failed_attempt(w, t, "command %s with %s", t->put_off ? "asked for a later retry" : "failed", how);
}
