/* SPDX-License-Identifier: MIT */
/* See attempt.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tool/tool.h"
#include "worker/job/exit_map.h"
#include "worker/outcome/attempt.h"
#include "worker/outcome/failure.h"
#include "worker/outcome/reply.h"

enum { MAX_SHOWN = 200 };	/* bytes of a handler's answer in a warning */

static bool
follows_retry_policy(enum exit_action action)
{
	return action == ACTION_RETRY || action == ACTION_DEAD || action == ACTION_LATER;
}

static void
apply_action(struct outcomes *o, struct task *t, enum exit_action action)
{
	static const enum task_fate fates[] = { [ACTION_REJECT] = FATE_REJECT, [ACTION_NACK] = FATE_NACK,
	    [ACTION_REJECT_REQUEUE] = FATE_REQUEUE_FAILED, [ACTION_NACK_REQUEUE] = FATE_REQUEUE };
	char how[300];

	result_describe(t->result, how, sizeof how);
	if (t->output.text.len > 0)
		snprintf(how + strlen(how), sizeof how - strlen(how), " (%.*s)",
		    t->output.text.len < MAX_SHOWN ? (int)t->output.text.len : MAX_SHOWN, t->output.text.data);
	if (action == ACTION_DEAD)
		t->failure.reason = "exit";
	if (action == ACTION_LATER)
		failure_put_off(o, t);
	if (follows_retry_policy(action) && t->result.kind == RESULT_REFUSED) {
		failure_handle(o, t, "not run: %s", t->argument->fault);
	} else if (follows_retry_policy(action)) {
		failure_handle(o, t, "command %s with %s", t->put_off ? "asked for a later retry" : "failed", how);
	} else if (action == ACTION_STOP) {
		tool_warn("%s: command ended with %s, which --exit-map maps to 'stop'; requeuing it and stopping",
		    task_called(t), how);
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, EX_SOFTWARE);
		outcome_dispose(o, t, FATE_REQUEUE);
	} else {
		o->counters->failed++;
		outcome_dispose(o, t, fates[action]);
	}
}

/* A job that timed out or gave no answer has failed, whatever its status.  The tutorial's jobs have no attempts. */
static void
conclude(struct outcomes *o, struct task *t)
{
	enum exit_action action = t->attempt > 0 ? exit_map_action(t->result) : ACTION_ACK;
	char why[128];

	if (t->result.kind == RESULT_REFUSED && t->reply == NULL && !follows_retry_policy(action))
		tool_warn("%s: not run: %s", task_called(t), t->argument->fault);
	if (t->reply != NULL) {
		reply_with_result(o, t);
	} else if (t->result.reason == REASON_NONE && action == ACTION_ACK) {
		outcome_succeeded(o, t);
	} else if (t->result.reason == REASON_NONE) {
		apply_action(o, t, action);
	} else if (!unanswered_suspend(o, t)) {
		result_explain(t->result, policy_options.job_timeout, why, sizeof why);
		failure_handle(o, t, "%s", why);
	}
}

/* The failure of a batch counts as an attempt for none of its messages. */
static void
split_batch(struct outcomes *o, struct task *t, const char *how)
{
	bool stopping = shutdown_requested(o->shutdown);
	size_t n = 0;

	o->counters->failed++;
	for (struct task *rest; t != NULL; t = rest, n++) {
		rest = schedule_unjoin(t);
		t->alone = true;
		t->attempt = 0;
		outcome_log(o, t, t->owned ? "retry" : "lost");
		if (t->owned && !stopping)
			schedule_move(o->schedule, t, TASK_WAITING);
		else
			outcome_dispose(o, t, FATE_REQUEUE);
	}
	tool_warn("batch of %zu messages: command failed with %s; %s", n, how,
	    stopping || counters_all_started(o->counters) ? "they go back to their queue" : "trying them one by one");
}

static void
conclude_batch(struct outcomes *o, struct task *t)
{
	struct result result = t->result;
	enum exit_action action = exit_map_action(result);
	char how[64] = "a timeout";
	int64_t now = rmq_now();

	if (action == ACTION_RETRY || action == ACTION_DEAD || (action == ACTION_LATER && !failure_can_put_off(t))) {
		if (result.reason == REASON_NONE)
			result_describe(result, how, sizeof how);
		split_batch(o, t, how);
		return;
	}
	for (struct task *rest; t != NULL; t = rest) {
		rest = schedule_unjoin(t);
		t->result = result;
		t->batch_ended = now;
		conclude(o, t);
	}
}

/* A request whose tag is void gets its reply after the redelivery. */
void
attempt_ended(struct outcomes *o, struct task *t, bool output_lost)
{
	if (output_lost || (!t->owned && (t->result.reason != REASON_NONE || t->reply != NULL)))
		outcome_dispose(o, t, FATE_REQUEUE);
	else if (t->joined != NULL)
		conclude_batch(o, t);
	else
		conclude(o, t);
}

/* Unless the error stops the worker, the message is at fault, as with headers too large for an environment. */
void
attempt_not_started(struct outcomes *o, struct task *t, const char *command, int error)
{
	if (runner_failure(o->runner) != 0)
		shutdown_request(o->shutdown, SHUTDOWN_ERROR, runner_failure(o->runner));
	if (shutdown_requested(o->shutdown)) {
		outcome_dispose(o, t, FATE_REQUEUE);
	} else if (t->joined != NULL) {
		split_batch(o, t, strerror(error));
	} else if (t->reply != NULL) {
		tool_warn("%s: cannot run %s: %s; replying with the error", task_called(t), command, strerror(error));
		reply_with_error(o, t, strerror(error));
	} else {
		failure_handle(o, t, "cannot run %s: %s", command, strerror(error));
	}
}

/* It is one of the messages of --count, but no job: it neither succeeds nor fails. */
void
attempt_skip(struct outcomes *o, struct task *t)
{
	static bool warned;

	if (!warned)
		tool_warn("%s: not run; messages with an empty argument are acknowledged and skipped", task_called(t));
	warned = true;
	o->counters->taken--;
	o->counters->max_taken -= o->counters->max_taken > 0;
	recount_acked(&o->recount, t->message);
	free(t->reply);
	t->reply = NULL;
	outcome_dispose(o, t, FATE_ACK);
}

void
attempt_resume_due(struct outcomes *o, int64_t now)
{
	struct task *t;

	while ((t = schedule_due(o->schedule, now)) != NULL) {
		if (t->state == TASK_COPYING) {
			t->until = 0;
			continue;
		}
		o->counters->active_at = now;
		if (t->suspended)
			conclude(o, t);
		else if (t->again)
			schedule_move(o->schedule, t, TASK_WAITING);
		else
			outcome_dispose(o, t, FATE_REQUEUE_FAILED);
	}
}
