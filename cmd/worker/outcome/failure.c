/* SPDX-License-Identifier: MIT */
/* See failure.h. */
#include <sys/param.h>

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include <rmq_probe.h>

#include "message/headers.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/outcome/failure.h"

enum { MAX_SHOWN = 200 };	/* bytes of a handler's answer in a warning */
enum { MAX_OVERDUE = 2, MAX_OVERTIME_MS = 30 * 1000 };

static const char excused[] = "that does not count, because the health check has failed";

/*
 * Returns the longest retry delay that a worker at its limit still waits out.  That is 0 with --order-by, where delays
 * of any length are spent in the worker.
 */
static int64_t
max_wait_ms(const struct shutdown *s)
{
	if (shutdown_is_urgent(s) || policy_options.hold == INT64_MAX)
		return 0;
	return shutdown_has(s, SHUTDOWN_TIME_LIMIT) ? MAX_OVERTIME_MS : INT64_MAX;
}

static bool
is_count_limited(const struct counters *c)
{
	return c->max_taken >= 0 || counters_all_started(c);
}

/* True if the health check fails, or did while the job ran: a job can fail after the outage, as at a timeout. */
static bool
met_outage(const struct outcomes *o, const struct task *t)
{
	return o->health.state == HEALTH_FAILING || (t->state == TASK_CHECKING && t->started < o->health.changed_at);
}

/*
 * A stopping worker makes no copy in place of a requeue while an alarm blocks publishing.  It cannot wait for the
 * confirm, so the copy would only duplicate the message.
 */
struct disposition
failure_decide(const struct outcomes *o, const struct task *t, enum disposition_event event)
{
	const struct unsettled_errors errors = unsettled_errors(o->unsettled);
	enum rmq_queue_type type = rmq_queue_type(o->mq, t->delivery.consumer);
	bool over_limit = wear_limit_stated() && wear_limit() >= 0 && t->attempt > wear_limit();
	bool blocked = shutdown_requested(o->shutdown) && outbox_blocked(t->copies->outbox);

	return disposition_decide(&(struct disposition_facts){ .event = event, .action = t->action,
	    .attempt = t->attempt, .postponements = t->later, .requested_ms = t->requested_ms, .excused = t->excused,
	    .keyed = t->key != NULL, .kept = t->copy != NULL, .worn = t->worn, .counted = t->counted,
	    .held_ms = rmq_now() - t->since, .backoffs = policy_recall(&o->policy, t->message).backoffs,
	    .remaining_ms = t->state == TASK_RESTING ? MAX(t->until - rmq_now(), 0) : 0, .unsaved = t->unsaved,
	    .has_attempts = t->copies->state == COPIES_ON && t->attempt > 0, .attempts_given = policy_wants_queues(),
	    .dead_route = t->copies->probe.answers[PROBE_DEAD_ROUTE], .limit_stated = wear_limit_stated(),
	    .may_be_quorum = type == RMQ_QUEUE_QUORUM || type == RMQ_QUEUE_UNKNOWN ||
		(type != RMQ_QUEUE_CLASSIC && wear_shows_quorum(&t->delivery)),
	    .native_fails = t->copies->undelayed || over_limit, .redelivered = t->delivery.redelivered,
	    .at_limit = is_count_limited(o->counters) || shutdown_has(o->shutdown, SHUTDOWN_TIME_LIMIT),
	    .last_allowed = t->last_allowed, .beyond_limit = t->beyond_limit, .max_wait_ms = max_wait_ms(o->shutdown),
	    .stopping = shutdown_requested(o->shutdown), .breaker_open = o->breaker.open,
	    .unhealthy = met_outage(o, t), .excuses = t->excuses, .timed_out = t->timed_out,
	    .cannot_publish = errors.cannot_publish, .cannot_replace = errors.cannot_replace || blocked });
}

static void
announce(struct task *t, struct disposition d, const char *why)
{
	bool waits = d.action == DO_RETRY || (d.delay_ms > 0 && d.action != DO_DEFER);
	char target[POLICY_NAME];

	if (!t->owned)
		tool_warn("%s", why);
	else if (d.action == DO_COPY && !waits && copies_target(t->copies, d.target, target))
		tool_warn("%s; it goes to '%s'", why, target);
	else if (d.uses == USES_EXCUSE)
		tool_warn("%s; %s", why, excused);
	else if (waits && d.uses == USES_NOTHING)
		tool_warn("%s; holding it for another try", why);
	else if (waits)
		tool_warn("%s; %s in %g s", why, d.action == DO_RETRY ? "trying again" : "it goes back to its queue",
		    (double)d.delay_ms / 1000);
	else if (d.fate == FATE_REQUEUE_DELAYED)
		tool_warn("%s; the broker will redeliver it after a delay", why);
	else if (d.uses != USES_NOTHING)
		tool_warn("%s; it goes back to its queue", why);
	if (t->owned && d.uses != USES_EXCUSE && (waits || tool_has_terminal()))
		copies_warn_off(t->copies);
}

static void
start_copy(struct outcomes *o, struct task *t, int64_t target)
{
	if (t->errors != NULL && t->failure.said == NULL)
		t->failure.said = tail_text(&t->errors->tail);
	if (target == POLICY_DEAD && t->failure.reason == NULL)
		t->failure.reason = "attempts";
	t->failure.delay = target;
	t->failure.opened = t->offered_at != 0 && target == POLICY_NO_DELAY && o->breaker.open ?
	    time(NULL) - (rmq_now() - o->breaker.changed_at) / 1000 : 0;
	schedule_move(o->schedule, t, TASK_COPYING);
	t->until = 0;
	o->counters->active_at = rmq_now();
}

static void
count(struct outcomes *o, struct task *t, struct disposition d, int64_t now)
{
	if (d.fate == FATE_REQUEUE_DELAYED)
		policy_rejected(&o->policy, t->message, t->attempt, now);
	if (d.uses == USES_BACKOFF)
		policy_note(&o->policy, t->message)->backoffs++;
	if (d.uses == USES_EXCUSE && t->state != TASK_JOINED && o->counters->max_started > 0)
		o->counters->started--;
	if (d.uses == USES_EXCUSE && t->after_check)
		policy_note(&o->policy, t->message)->excuses = ++t->excuses;
	t->attempt += d.uses == USES_ATTEMPT;
	t->unsaved |= d.uses == USES_ATTEMPT;
	t->later += d.uses == USES_POSTPONEMENT;
}

/* Carries out a decision.  A delay runs from `now', so that the messages of a batch become due together. */
static void
carry_out(struct outcomes *o, struct task *t, struct disposition d, int64_t now)
{
	if (!t->owned) {
		outcome_dispose(o, t, FATE_FORGET);
		return;
	}
	if (d.evades_limit)
		copies_warn_route(t, t->counted && d.fate == FATE_REQUEUE);
	count(o, t, d, now);
	outbox_cancel(t->outgoing);
	if (d.action == DO_SETTLE) {
		outcome_dispose(o, t, d.fate);
	} else if (d.action == DO_COPY && d.delay_ms == 0) {
		t->failure.optional = d.optional;
		start_copy(o, t, d.target);
	} else if (d.action == DO_SPLIT || d.uses == USES_EXCUSE) {
		outcome_log(o, t, d.action == DO_SPLIT ? "retry" : "requeued");
		t->split = d.action == DO_SPLIT;
		t->alone |= t->split || t->excuses >= POLICY_EXCUSES;
		t->attempt = t->split ? 0 : t->attempt;
		t->until = now;
		schedule_move(o->schedule, t, TASK_WAITING);
	} else if (d.action == DO_PROBE) {
		outcome_log(o, t, "requeued");
		probe_ask(&t->copies->probe, PROBE_DEAD_ROUTE);
		schedule_move(o->schedule, t, TASK_PROBING);
	} else {
		outcome_log(o, t, d.action == DO_RETRY || d.action == DO_COPY ? "retry" : "requeued");
		t->again = d.action != DO_BACK_OFF;
		schedule_rest(o->schedule, t, now + d.delay_ms);
	}
}

bool
failure_event(struct outcomes *o, struct task *t, enum disposition_event event, const char *why)
{
	const struct disposition d = failure_decide(o, t, event);
	char text[TASK_CALLED_SIZE + 600];

	if (d.action == DO_NOTHING)
		return false;
	if (why != NULL) {
		snprintf(text, sizeof text, "%s%s: %s", event == EVENT_COPY_FAILED ? "cannot copy " : "",
		    task_called(t), why);
		announce(t, d, text);
	}
	carry_out(o, t, d, rmq_now());
	return true;
}

static void
consult_breaker(struct outcomes *o, struct task *t, int64_t now)
{
	struct policy_entry *entry = policy_note(&o->policy, t->message);
	enum breaker_event event = BREAKER_UNCHANGED;

	if (t->failed_at == 0)
		t->failed_at = entry->failed_at;
	if (!shutdown_requested(o->shutdown) && !met_outage(o, t))
		event = breaker_failed(&o->breaker, t, t->action == ACTION_LATER, now);
	if (event == BREAKER_OPENED) {
		tool_warn("%d different messages failed in a row: pausing, then running one job at a time until one "
		    "succeeds; give --health-check to tell an outage from bad messages", BREAKER_LIMIT);
	} else if (event == BREAKER_OPENED_BY_OFFER) {
		tool_warn("a job that another worker offered failed here too: pausing, then running one job at a time "
		    "until one succeeds");
	} else if (event == BREAKER_HALTED) {
		tool_warn("%" PRId64 " different messages failed in a row: stopping (--halt-after)",
		    policy_options.halt_after);
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, EX_TEMPFAIL);
	}
	t->excused = breaker_excuses(&o->breaker, t, t->action == ACTION_LATER);
	entry->failed_at = t->failed_at = now;
}

/* Returns the start of a warning about a failed job.  The text is valid until the next call. */
static const char *
describe(const struct task *t, const char *verb, const char *why)
{
	static char text[TASK_CALLED_SIZE + 600];
	const struct rmq_buffer *answer = &t->output.text;
	char how[100 + MAX_SHOWN];

	result_explain(t->result, policy_options.job_timeout, how, sizeof how);
	if (answer->len > 0)
		snprintf(how + strlen(how), sizeof how - strlen(how), " (%.*s)",
		    answer->len < MAX_SHOWN ? (int)answer->len : MAX_SHOWN, answer->data);
	if (why == NULL && t->result.kind == RESULT_REFUSED)
		snprintf(text, sizeof text, "%s: not run: %s", task_called(t), task_refusal(t));
	else if (why != NULL || t->result.reason != REASON_NONE)
		snprintf(text, sizeof text, "%s: %s", task_called(t), why != NULL ? why : how);
	else
		snprintf(text, sizeof text, "%s: command %s with %s", task_called(t), verb, how);
	return text;
}

static void
fail_task(struct outcomes *o, struct task *t, const char *why, int64_t now)
{
	struct rmq_properties p;
	struct disposition d;

	if (t->action == ACTION_LATER && t->later == 0 && t->copies->state == COPIES_ON && t->copy != NULL &&
	    rmq_decode_properties(o->mq, &t->delivery, &p, &(struct rmq_error){ 0 }))
		t->later = (unsigned)MAX(headers_number(p.headers, "x-later", POLICY_LATER_MAX), 0);
	if (t->action == ACTION_DEAD && why == NULL)
		t->failure.reason = "exit";
	if (t->action == ACTION_STOP) {
		tool_warn("%s, which --exit-map maps to 'stop'; requeuing it and stopping", describe(t, "ended", why));
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, EX_SOFTWARE);
	} else if (t->action <= ACTION_LATER && t->owned) {
		consult_breaker(o, t, now);
	} else if (t->action == ACTION_REJECT_REQUEUE || t->action == ACTION_NACK_REQUEUE) {
		policy_note(&o->policy, t->message)->failed_at = now;
	}
	if (t->key != NULL && t->counted && t->copies->state == COPIES_ON && !wear_limit_stated())
		probe_ask(&t->copies->probe, PROBE_DEAD_ROUTE);	/* a warning at the shutdown needs the answer */
	t->last_allowed = is_count_limited(o->counters) && !t->beyond_limit;
	d = failure_decide(o, t, EVENT_FAILED);
	if (d.uses != USES_POSTPONEMENT && t->action != ACTION_STOP) {
		o->counters->failed++;
		t->alone |= d.uses != USES_EXCUSE;
		t->failure.last = time(NULL);
		t->failure.first = t->failure.first != 0 ? t->failure.first : t->failure.last;
	}
	if (t->action <= ACTION_LATER)
		announce(t, d, describe(t, d.uses == USES_POSTPONEMENT ? "asked for a later retry" : "failed", why));
	else if (t->result.kind == RESULT_REFUSED && t->action != ACTION_STOP)
		tool_warn("%s", describe(t, "failed", why));
	if (copies_postponed(t->copies) && !shutdown_requested(o->shutdown))
		copies_redeclare(t->copies, o->mq, NULL);
	carry_out(o, t, d, now);
}

static void
fail_batch(struct outcomes *o, struct task *t, struct disposition d, const char *why)
{
	const char *next = shutdown_requested(o->shutdown) ? "they go back to their queue" : "trying them one by one";
	char how[64] = "a timeout";
	size_t n = 0;

	if (t->result.reason == REASON_NONE)
		result_describe(t->result, how, sizeof how);
	o->counters->failed++;
	for (struct task *rest; t != NULL; t = rest, n++) {
		if ((rest = schedule_unjoin(t)) != NULL)
			rest->after_check = t->after_check;
		if (d.action == DO_COPY)
			t->failure.last = time(NULL);
		carry_out(o, t, d, rmq_now());
	}
	tool_warn("batch of %zu messages: command failed with %s; %s", n, why != NULL ? why : how,
	    d.uses == USES_EXCUSE ? excused : next);
}

void
failure_handle(struct outcomes *o, struct task *t, enum exit_action action, const char *why)
{
	int64_t now = rmq_now();
	struct disposition d;

	t->action = action;
	if (t->joined != NULL && (d = failure_decide(o, t, EVENT_BATCH_FAILED)).action != DO_NOTHING) {
		fail_batch(o, t, d, why);
		return;
	}
	for (struct task *rest; t != NULL; t = rest) {
		rest = schedule_unjoin(t);
		t->action = action;
		fail_task(o, t, why, now);
	}
}

/*
 * A native delay may come from a policy, which AMQP does not show: only an early redelivery reveals its absence.
 *
 * The queue also counts a worker's crash against messages that only waited in it, for a slot, --rate or a health check.
 * So the delivery count is not believed where messages wait.  An automatic prefetch may have been larger in the crashed
 * worker, and then only the oldest message for each slot had started.
 */
bool
failure_preempts(struct outcomes *o, struct task *t, bool redelivered)
{
	unsigned attempt = redelivered ? policy_undelayed(&o->policy, t->message, t->since) : 0;
	bool overdue = policy_recall(&o->policy, t->message).overdue >= MAX_OVERDUE;
	bool used_up = redelivered && policy_native() && o->crash_suspects > 0 && t->attempt > policy_native_limit();

	if (attempt != 0) {
		if (!t->copies->undelayed)
			tool_warn("warning: queue '%s' does not delay failed messages, so they wait in the worker "
			    "(--retry-type=native needs a quorum queue with delayed retry)", t->copies->queue);
		t->copies->undelayed = true;
		t->attempt = attempt;
		return failure_event(o, t, EVENT_UNDELAYED, NULL);
	}
	if (t->copies->state != COPIES_ON || !(overdue || used_up))
		return false;
	t->attempt -= !overdue;
	o->crash_suspects -= !overdue;
	t->failure.reason = overdue ? "timeout" : "attempts";
	failure_handle(o, t, ACTION_DEAD, overdue ? "exceeded the broker's consumer timeout twice" :
	    "not run, because the queue has counted all of its attempts");
	return true;
}
