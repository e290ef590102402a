/* SPDX-License-Identifier: MIT */
/*
 * What a worker does with a message: takes it, has its command run, and settles
 * it by what became of that.
 */
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "tool/tool.h"
#include "worker/batch.h"
#include "worker/job/exit_map.h"
#include "worker/results.h"
#include "worker/turns.h"
#include "worker/worker.h"

enum { MAX_SHOWN = 200 };	/* bytes of an answer's text in a warning */

/* What began before the breaker opened tells nothing of how it is now, and may take hours. */
static bool
probes(const struct worker *w)
{
	const struct task *t;

	SCHEDULE_FOREACH(t, &w->schedule)
		if ((t->state == TASK_RUNNING || t->state == TASK_WRITING) && t->started > w->breaker.opened)
			return true;
	return false;
}

/* While the breaker is open, one at a time and none before its pause is over. */
static bool
job_is_free(const struct worker *w)
{
	bool due = rate_time(&w->rate) < 0;

	if (w->obstacle != 0 || schedule_at_work(&w->schedule) >= runner_capacity(w->runner))
		return false;
	if (worker_paused(w) || worker_has_begun_all(w) || results_choked(w))
		return false;
	if (w->breaker.open)
		return due && runner_has_room(w->runner) && !probes(w) && rmq_now() >= w->breaker.until;
	return due && runner_has_room(w->runner);
}

static bool
may_take(const struct worker *w)
{
	unsigned against = turns_in_order() ? w->against & ~AGAINST_PAUSE : w->against;

	return worker_works(w) && against == 0 && w->taken != w->count;
}

void
jobs_take(struct worker *w, const struct rmq_delivery *d)
{
	struct worker_queue *q = &w->queues[d->consumer];
	bool worn, keep;
	struct task *t;

	worn = unsettled_add(w->unsettled, d, q->name);
	keep = worn || q->copies.state == COPIES_ON || turns_taken() || w->resident;
	w->active = rmq_now();
	empty_found(&w->empty);
	if (!may_take(w)) {
		if (turns_in_order() && !worker_works(w))
			handover_hold(&w->handover, d, q->copies.state == COPIES_ON);
		else
			suspend_decline(w, d);
		return;
	}
	if (++w->taken == w->count) {	/* cancel before a surplus delivery is requeued, or it would come back */
		w->against |= AGAINST_COUNT;
		rmq_stop_consuming(w->mq);
	}
	hold_taken(w, d->body.len, w->active);
	if ((t = task_new(d)) == NULL || (keep && !task_keep(t, d)))
		tool_fail(EX_OSERR, "cannot take a message: out of memory");
	t->queue = q;
	t->worn = worn;
	t->since = w->active;
	if (turns_taken())
		turns_enter(w, t);
	if (!schedule_add(&w->schedule, t, d->consumer))
		tool_fail(EX_OSERR, "cannot take a message: out of memory");
	if (!turns_taken() && schedule_count(&w->schedule, TASK_WAITING) == 1 && job_is_free(w)) {
		rate_spend(&w->rate);
		run_command(w, t, keep ? &t->delivery : d);
	} else if (!keep && !task_keep(t, d))
		tool_fail(EX_OSERR, "cannot keep a message: out of memory");
}

static struct task *
next_task(const struct worker *w)
{
	if (!worker_works(w))
		return NULL;
	return turns_options.batch > 0 ? batch_next(w) : schedule_next(&w->schedule);
}

void
jobs_start(struct worker *w)
{
	struct task *t;

	(void)rate_ready(&w->rate);	/* time has passed */
	while ((t = next_task(w)) != NULL && job_is_free(w)) {
		rate_spend(&w->rate);
		if (turns_options.batch > 0)
			batch_run(w, t);
		else
			run_command(w, t, &t->delivery);
	}
}

int64_t
jobs_time(const struct worker *w)
{
	if (!turns_taken() || !job_is_free(w))
		return -1;
	if (turns_options.batch > 0)
		return batch_time(w);
	return next_task(w) != NULL ? rmq_now() : -1;
}

static void
settle_by_exit(struct worker *w, struct task *t)
{
	enum exit_action action = exit_map_action(t->result);
	char how[300];

	if (action == ACTION_ACK || w->command == NULL) {
		settle_success(w, t);
		return;
	}
	result_describe(t->result, how, sizeof how);
	if (t->output.text.len > 0)
		snprintf(how + strlen(how), sizeof how - strlen(how), " (%.*s)",
		    t->output.text.len < MAX_SHOWN ? (int)t->output.text.len : MAX_SHOWN, t->output.text.data);
	if (action == ACTION_DEAD)
		t->failure.reason = "exit";
	switch (action) {
	case ACTION_DEAD:
	case ACTION_RETRY:
		failed_attempt(w, t, "command failed with %s", how);
		break;
	case ACTION_LATER:
		failed_later(w, t, how);
		break;
	case ACTION_STOP:
		tool_warn("%s: command ended with %s, which --exit-map maps to 'stop'; requeuing it and stopping",
		    task_called(t), how);
		w->obstacle = EX_SOFTWARE;
		settle_nack(w, t);
		break;
	default:	/* as the commands of rabbitmq-cli-consumer ask for it */
		w->fallen++;
		settle_turn_down(w, t, action);
		break;
	}
}

static void
settle_by_reason(struct worker *w, struct task *t)
{
	char why[128];

	if (unanswered_suspend(w, t))
		return;
	result_explain(t->result, policy_options.job_timeout, why, sizeof why);
	failed_attempt(w, t, "%s", why);
}

/* A command that we ended has not done its work, whatever it says; a request that was lost is answered elsewhere. */
static void
settle(struct worker *w, struct task *t)
{
	if (results_lost(w, t) || (!t->owned && (t->result.reason != REASON_NONE || t->reply != NULL)))
		settle_nack(w, t);
	else if (t->reply != NULL)
		replies_outcome(w, t);
	else if (t->result.reason != REASON_NONE)
		settle_by_reason(w, t);
	else
		settle_by_exit(w, t);
}

static bool
has_failed(const struct task *t)
{
	enum exit_action action = exit_map_action(t->result);
	bool can_be_late = t->queue->copies.state == COPIES_ON && !policy_native();

	return action == ACTION_RETRY || action == ACTION_DEAD || (action == ACTION_LATER && !can_be_late);
}

void
jobs_settle(struct worker *w, struct task *t)
{
	if (t->joined == NULL || results_lost(w, t) || (!t->owned && t->result.reason != REASON_NONE))
		settle(w, t);
	else if (has_failed(t))
		batch_split(w, t);
	else
		batch_settle(w, t, settle);
}

/* From a resident handler: the reply, or the explanation that a copy of the message carries. */
static void
take_text(struct task *t, struct runner_job *job)
{
	struct tail tail;

	free(t->failure.said);
	t->failure.said = NULL;
	if (job->text.len > 0 && t->reply == NULL) {
		tail.len = 0;
		tail_keep(&tail, job->text.data, job->text.len);
		t->failure.said = tail_text(&tail);
	}
	if (job->result.kind == RESULT_ANSWERED) {
		t->output.text = job->text;
		job->text = (struct rmq_buffer){ 0 };
	}
}

/* The runner never began it, so it counts neither as an attempt nor toward --max-jobs. */
static void
returned(struct worker *w, struct task *t)
{
	w->started--;
	if (w->against & AGAINST_JOBS) {
		w->against &= ~AGAINST_JOBS;
		worker_resume(w);
	}
	if (!t->tried)
		t->message = t->attempt = 0;
	if (t->owned)
		schedule_move(&w->schedule, t, TASK_WAITING);
	else
		schedule_remove(&w->schedule, t);
}

static void
ended(struct worker *w, struct task *t, struct runner_job *job)
{
	bool all;

	t->result = job->result;
	t->requested_ms = job->requested_ms;
	t->tried = true;
	w->unanswered.disproved |= job->result.kind == RESULT_ANSWERED;
	take_text(t, job);
	if (w->command != NULL)
		hold_ended(w, w->active);
	log_ended(t, job);
	schedule_move(&w->schedule, t, TASK_WRITING);
	all = results_ended(w, t);
	if (w->stage == STOPPING || w->stage == KILLING)
		settle_nack(w, t);
	else if (all)
		jobs_settle(w, t);
}

void
jobs_recall(struct worker *w)
{
	if (!worker_works(w))
		(void)runner_stop(w->runner);
	else if (worker_paused(w) || w->breaker.open)
		runner_recall(w->runner);
}

void
jobs_collect(struct worker *w, int64_t now)
{
	struct runner_job *job;

	runner_run(w->runner, now);
	jobs_recall(w);
	while ((job = runner_next(w->runner)) != NULL) {
		w->active = now;
		if (job->result.kind == RESULT_NONE)
			returned(w, job->owner);
		else
			ended(w, job->owner, job);
	}
}

static void
is_due(struct worker *w, struct task *t)
{
	if (t->state == TASK_COPYING) {
		t->until = 0;
	} else if (t->suspended) {
		settle_by_reason(w, t);
	} else if (t->again && (!worker_paused(w) || turns_in_order())) {
		schedule_move(&w->schedule, t, TASK_WAITING);
	} else {
		settle_reject(w, t);
	}
}

void
jobs_due(struct worker *w, int64_t now)
{
	struct task *t;

	while ((t = schedule_due(&w->schedule, now)) != NULL) {
		if (t->state != TASK_COPYING)
			w->active = now;
		is_due(w, t);
	}
}

void
jobs_end(struct worker *w, int sig)
{
	static const enum task_state idle[] = { TASK_WRITING, TASK_RESTING, TASK_COPYING, TASK_REPLYING, TASK_NOTING };
	struct task *t;

	runner_cancel(w->runner, sig, -1);
	for (size_t i = 0; i < sizeof idle / sizeof *idle; i++)
		while ((t = schedule_first(&w->schedule, idle[i])) != NULL)
			settle_nack(w, t);
}

void
jobs_lost(struct worker *w)
{
	runner_recall(w->runner);
	if (policy_options.on_lost == ON_LOST_KILL)
		runner_cancel(w->runner, SIGTERM, policy_options.kill_after);
}
