/* SPDX-License-Identifier: MIT */
/*
 * What a worker does with a message: takes it, has its command run, and settles
 * it by what became of that.
 */
#include <signal.h>

#include "message/consumer.h"
#include "process/job.h"
#include "tool/tool.h"
#include "worker/batch.h"
#include "worker/job/exit_map.h"
#include "worker/results.h"
#include "worker/turns.h"
#include "worker/worker.h"

/* What began before the breaker opened tells nothing of how it is now, and may take hours. */
static bool
probes(const struct worker *w)
{
	const struct task *t;

	TAILQ_FOREACH(t, &w->tasks, next)
		if ((t->state == TASK_RUNNING || t->state == TASK_WRITING) && t->started > w->breaker.opened)
			return true;
	return false;
}

/* While the breaker is open, one at a time and none before its pause is over. */
static bool
job_is_free(const struct worker *w)
{
	size_t running = tasks_at_work(&w->tasks);
	bool due = rate_time(&w->rate) < 0;

	if (w->obstacle != 0 || worker_paused(w) || worker_has_begun_all(w) || results_choked(w))
		return false;
	if (w->breaker.open)
		return due && running < w->jobs && !probes(w) && rmq_now() >= w->breaker.until;
	return due && running < w->jobs;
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

	if (turns_in_order() && !worker_works(w))
		return; /* see leaves_rest() */
	worn = giveback_look(&w->back, d, q->name);
	keep = worn || q->copies.state == COPIES_ON || turns_taken();
	w->active = rmq_now();
	if (!rmq_bytes_contain(d->properties, STREAM_OFFSET))
		q->voice = EMPTY_COUNTS;
	empty_found(&w->empty);
	if (!may_take(w)) {
		giveback_return(&w->back, d->tag, false);
		return;
	}
	w->taken++;
	if ((t = tasks_add(&w->tasks, d)) == NULL || (keep && !task_keep(t, d)))
		tool_fail(EX_OSERR, "cannot take a message: out of memory");
	t->queue = q;
	t->worn = worn;
	t->since = w->active;
	if (turns_taken())
		turns_enter(w, t);
	else if (job_is_free(w) && tasks_first(&w->tasks, TASK_WAITING) == t) {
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
	if (!turns_taken())
		return tasks_first(&w->tasks, TASK_WAITING);
	return turns_options.batch > 0 ? batch_next(w) : tasks_next(&w->tasks);
}

void
jobs_start(struct worker *w)
{
	struct task *t;

	(void)rate_ready(&w->rate);	/* time has passed */
	while (job_is_free(w) && (t = next_task(w)) != NULL) {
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
settle_by_exit(struct worker *w, struct task *t, int status)
{
	enum exit_action action = exit_map_action(status);
	char how[64];

	if (action == ACTION_ACK) {
		settle_success(w, t);
		return;
	}
	job_describe(status, how, sizeof how);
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
		tool_warn("%s: command ended with %s, which the exit map does not know; it goes back to its queue",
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

/* A command that we ended has not done its work, whatever it says; a request that was lost is answered elsewhere. */
static void
settle(struct worker *w, struct task *t)
{
	if (results_lost(w, t) || (!t->owned && (t->timed_out || t->reply != NULL)))
		settle_nack(w, t);
	else if (t->reply != NULL)
		replies_outcome(t);
	else if (t->timed_out)
		failed_attempt(w, t, "command did not end within %.3g s", (double)policy_options.job_timeout / 1000);
	else
		settle_by_exit(w, t, t->failure.status);
}

static bool
has_failed(const struct task *t)
{
	enum exit_action action = exit_map_action(t->failure.status);

	bool can_be_late = t->queue->copies.state == COPIES_ON && !policy_native();

	return t->timed_out || action == ACTION_RETRY || action == ACTION_DEAD ||
	    (action == ACTION_LATER && !can_be_late);
}

void
jobs_settle(struct worker *w, struct task *t)
{
	if (t->batch == 0 || results_lost(w, t) || (!t->owned && t->timed_out))
		settle(w, t);
	else if (has_failed(t))
		batch_split(w, t);
	else
		batch_settle(w, t, settle);
}

static void
ended(struct worker *w, struct task *t, int status)
{
	bool all;

	w->active = rmq_now();
	t->failure.status = status;
	hold_ended(w, w->active);
	log_ended(t);
	if (t->timed_out || w->stage == STOPPING || w->stage == KILLING)
		job_kill(t->pid, SIGKILL);
	t->state = TASK_WRITING;
	all = results_ended(w, t);
	if (w->stage == STOPPING || w->stage == KILLING)
		settle_nack(w, t);
	else if (all)
		jobs_settle(w, t);
}

void
jobs_reap(struct worker *w)
{
	struct task *t;
	int status;

	while ((t = tasks_ended(&w->tasks, &status)) != NULL)
		ended(w, t, status);
}

/* First it is asked to end. */
static void
time_is_over(struct task *t, int64_t now)
{
	job_kill(t->pid, t->timed_out ? SIGKILL : SIGTERM);
	t->until = t->timed_out ? 0 : now + policy_options.kill_after;
	t->timed_out = true;
}

static void
is_due(struct worker *w, struct task *t, int64_t now)
{
	if (t->state == TASK_RUNNING && t->pid != 0) {
		time_is_over(t, now);
	} else if (t->state == TASK_RUNNING) {
		results_chat(w, " [x] Done", rmq_bytes(""));
		settle_done(w, t, true);
	} else if (t->state == TASK_COPYING) {
		t->until = 0;
	} else if (t->again && (!worker_paused(w) || turns_in_order())) {
		t->state = TASK_WAITING;
	} else {
		settle_reject(w, t);
	}
}

void
jobs_due(struct worker *w, int64_t now)
{
	struct task *t;

	while ((t = tasks_due(&w->tasks, now)) != NULL) {
		if (t->state != TASK_COPYING)
			w->active = now;
		is_due(w, t, now);
	}
}

static struct task *
without_command(const struct worker *w)
{
	struct task *t;

	TAILQ_FOREACH(t, &w->tasks, next)
		if (t->state != TASK_JOINED && t->state != TASK_WAITING && (t->pid == 0 || t->state != TASK_RUNNING))
			return t;
	return NULL;
}

void
jobs_end(struct worker *w, int sig)
{
	struct task *t;

	tasks_kill(&w->tasks, sig);
	while ((t = without_command(w)) != NULL)
		settle_nack(w, t);
}

void
jobs_lost(struct worker *w)
{
	struct task *t;

	if (policy_options.on_lost != ON_LOST_KILL)
		return;
	TAILQ_FOREACH(t, &w->tasks, next)
		if (t->state == TASK_RUNNING && !t->timed_out && !t->owned) {
			if (t->pid != 0)
				time_is_over(t, rmq_now());
			else
				t->until = rmq_now();
		}
}
