/* SPDX-License-Identifier: MIT */
/*
 * How a worker ends: by a limit, a signal or an obstacle.
 *
 * It stops taking messages and waits for the commands that run; a second
 * signal or the end of their time of grace ends them, with SIGTERM and then
 * SIGKILL.  With nothing in hand it says goodbye to the broker.  Each of these
 * stages has a time after which the next one begins.
 */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

#include "loop/limits.h"
#include "loop/loop.h"
#include "output/progress.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/notify.h"
#include "worker/results.h"
#include "worker/turns.h"
#include "worker/worker.h"

enum {
	TERM_MS = 5000,		/* for commands to stop when asked to */
	KILL_MS = 2000,		/* for the system to end them */
	LEAVE_MS = 10000	/* for the broker's goodbye */
};

static void
enter(struct worker *w, enum stage_event event, int64_t ms)
{
	w->stage = stage_after(w->stage, event);
	w->stage_end = rmq_now() + ms;
	notify_stopping(ms);
}

static void
note_trouble(struct worker *w)
{
	if (!w->link.up)
		snprintf(w->trouble, sizeof w->trouble, "%s", rmq_trouble(w->mq));
}

/* What was wished for. */
static void
drain(struct worker *w)
{
	if (w->stage != WORKING || !w->wish)
		return;
	note_trouble(w);
	enter(w, STAGE_STOP, w->grace);
	if (!turns_in_order()) {
		rmq_stop_consuming(w->mq);
		settle_give_back(w);
	}
	unsettled_shutdown(w->unsettled);
}

/* What a command had done before it was ended, nobody knows. */
static void
hurry(struct worker *w, const char *why)
{
	if (w->stage == GONE) {		/* all is settled: only words are left, and nobody reads them */
		w->stage_end = 0;
		return;
	}
	w->status = EX_TEMPFAIL;
	switch (w->stage) {
	case DRAINING:
		tool_warn("terminating running commands (%s); their messages are requeued", why);
		jobs_end(w, SIGTERM);
		enter(w, STAGE_HURRY, TERM_MS);
		break;
	case STOPPING:
		jobs_end(w, SIGKILL);
		enter(w, STAGE_HURRY, KILL_MS);
		break;
	case LEAVING:
		unsettled_abort(w->unsettled, why);
		tool_warn(LINK_DOUBT, why);
		w->stage = stage_after(w->stage, STAGE_HURRY);
		break;
	default:
		w->stage = stage_after(w->stage, STAGE_HURRY);
	}
}

/* Who pressed a key and sees nothing happen would press it again. */
static void
tell_what_runs(const struct worker *w)
{
	size_t running = runner_active(w->runner);

	if (running > 0)
		tool_warn("waiting %.3g s at most for %zu running command%s; interrupt again to end %s",
		    (double)w->grace / 1000, running, running == 1 ? "" : "s", running == 1 ? "it" : "them");
}

static void
asked_to_end(struct worker *w, int sig)
{
	if (w->signals++ > 0) {
		drain(w);
		hurry(w, "interrupted again");
	} else {
		if (sig == SIGINT)
			tell_what_runs(w);
		if (w->signal == 0)	/* else the reader of its output has gone */
			w->signal = sig;
		w->hurried = true;
		worker_stop(w, EX_OK);
	}
}

void
worker_caught(struct worker *w, int sig)
{
	switch (sig) {
	case SIGCHLD:
		runner_reap(w->runner);
		break;
	case SIGUSR1:
		suspend_toggle(w);
		break;
	case SIGUSR2:
		worker_report(w, rmq_now());
		break;
	default:
		asked_to_end(w, sig);
		break;
	}
}

/* When the limits end the work, as far as is known now. */
static int64_t
limit(const struct worker *w)
{
	int64_t idle = limit_options.idle_timeout, when = -1;

	if (!worker_works(w))
		return -1;
	if (limit_options.timeout >= 0)
		when = w->began + limit_options.timeout;
	if (idle >= 0 && w->consuming && !worker_paused(w) && schedule_empty(&w->schedule) &&
	    unsettled_idle(w->unsettled))
		when = loop_earlier(when, w->active + idle);
	return when;
}

/* When what became of the last command is known, or long enough waited for; -1: one still runs. */
static int64_t
jobs_end_at(const struct worker *w)
{
	const struct task *t;

	if (!worker_has_begun_all(w) || schedule_at_work(&w->schedule) > 0)
		return -1;
	SCHEDULE_FOREACH(t, &w->schedule)
		if (t->state == TASK_COPYING || t->state == TASK_REPLYING)
			return w->active + LEAVE_MS;
	return w->active;
}

int64_t
worker_deadline(const struct worker *w)
{
	int64_t when = loop_earlier(loop_earlier(schedule_deadline(&w->schedule), limit(w)), worker_ask_time(w));

	when = loop_earlier(when, unsettled_deadline(w->unsettled));
	when = loop_earlier(when, runner_deadline(w->runner));
	when = loop_earlier(when, handover_deadline(&w->handover));
	when = loop_earlier(when, suspend_deadline(&w->suspend));
	when = loop_earlier(when, queues_deadline(w));
	when = loop_earlier(when, notify_time());
	when = loop_earlier(when, hold_time(w));
	when = loop_earlier(when, worker_works(w) ? jobs_end_at(w) : -1);
	when = loop_earlier(when, jobs_time(w));
	when = loop_earlier(when, progress_time());
	if (schedule_count(&w->schedule, TASK_WAITING) > 0)
		when = loop_earlier(when, rate_time(&w->rate));
	if (w->breaker.open && w->breaker.until > rmq_now())
		when = loop_earlier(when, w->breaker.until);
	return w->stage == WORKING ? when : loop_earlier(when, w->stage_end);
}

/* The last commands have all their time; what waits is for others, unless they would do it out of order. */
static void
finish_jobs(struct worker *w, int64_t now)
{
	int64_t when;

	failed_move_tried(w);
	when = jobs_end_at(w);
	if (when >= 0 && now >= when) {
		worker_stop(w, EX_OK);
	} else if (!turns_in_order()) {
		if (!(w->against & AGAINST_JOBS))
			rmq_stop_consuming(w->mq);
		w->against |= AGAINST_JOBS;
		settle_nack_waiting(w);
	}
}

void
worker_check_limits(struct worker *w, int64_t now)
{
	int64_t when = limit(w);

	if ((w->against & AGAINST_BUSY) && schedule_at_work(&w->schedule) < w->jobs) {
		w->against &= ~AGAINST_BUSY;
		worker_resume(w);
	}
	if (runner_failure(w->runner) != 0)
		worker_stop(w, runner_failure(w->runner));
	if (w->obstacle != 0)
		worker_stop(w, w->obstacle);
	if (worker_has_begun_all(w) && worker_works(w))
		finish_jobs(w, now);
	if (when != -1 && when <= now) {
		if (!w->hurried && tool_has_terminal() && schedule_at_work(&w->schedule) > 0)
			tool_warn("time limit reached; waiting for running jobs (--job-timeout limits a job)");
		w->hurried = true;
	}
	if (((w->against & AGAINST_COUNT) && schedule_empty(&w->schedule)) || (when != -1 && when <= now))
		worker_stop(w, EX_OK);
}

static bool
may_close(struct worker *w)
{
	bool released = turns_in_order() ? handover_run(&w->handover, w->hold, w->consuming) : !w->consuming;

	return released && unsettled_idle(w->unsettled);
}

/* With nothing in hand, what is left is to say goodbye once no delivery can come. */
static void
leave(struct worker *w)
{
	if (w->stage == WORKING)
		return;
	if (turns_in_order())
		settle_leave_rest(w);
	if (!schedule_empty(&w->schedule))
		return;
	if (w->hurried)
		rmq_hurry(w->mq);
	if (w->stage < LEAVING) {
		enter(w, STAGE_IDLE, LEAVE_MS);
		queues_leave(w);
		outbox_close(w->replies);
	}
	if (!w->link.up && !rmq_consuming(w->mq))
		w->stage = stage_after(w->stage, STAGE_CLOSED);
	else if (w->link.up && !w->closing && may_close(w)) {
		w->closing = true;
		rmq_close(w->mq);
	}
}

bool
worker_over(struct worker *w, int64_t now)
{
	drain(w);
	suspend_run(w, now);
	if (!worker_works(w) && !turns_in_order())
		settle_nack_waiting(w);
	leave(w);
	if (w->stage == GONE && outbox_session(w->replies) == NULL && queues_gone(w) && !results_pending(w))
		return true;
	if (w->stage == WORKING || now < w->stage_end)
		return false;
	if (w->stage != GONE)
		hurry(w, w->stage == DRAINING ? "--grace has expired" : "timed out");
	return w->stage == GONE;
}

static bool
has_trouble(const struct worker *w)
{
	return w->trouble[0] != '\0';
}

/* Who was asked for a number, or to empty a queue, has to get something done, unless it was too early for all. */
static bool
did_enough(const struct worker *w)
{
	bool drained = limit_options.until_empty && w->signal == 0;

	return w->succeeded >= w->count && (!drained || w->succeeded > 0 || w->fallen == 0);
}

static void
describe_failures(const struct worker *w, char *text, size_t size)
{
	const char *messages = plural((uint64_t)w->dead);

	*text = '\0';
	if (w->dead_from != NULL)
		snprintf(text, size, "; %" PRId64 " message%s went to '%s.dead'", w->dead, messages, w->dead_from);
	else if (w->dead > 0)
		snprintf(text, size, "; %" PRId64 " messages went to dead-letter queues", w->dead);
	else if (w->fallen > 0)
		snprintf(text, size, "; %" PRId64 " attempt%s failed", w->fallen, plural((uint64_t)w->fallen));
}

static void
fail_few(const struct worker *w)
{
	const char *gap = has_trouble(w) ? "; disconnected: " : "";
	char failures[POLICY_NAME + 64];

	describe_failures(w, failures, sizeof failures);
	if (w->succeeded > 0)
		tool_fail(EX_FEWER, "only %" PRId64 " of %" PRId64 " jobs succeeded%s%s%s", w->succeeded, w->count,
		    failures, gap, w->trouble);
	if (w->taken == 0 && w->started == 0)
		tool_fail(EX_FEWER, "no message arrived%s%s", gap, w->trouble);
	tool_fail(EX_FEWER, "no job succeeded%s%s%s", failures, gap, w->trouble);
}

static bool
never_took(const struct worker *w)
{
	return w->signal == 0 && (!w->link.was_up || (w->serving != SERVED && has_trouble(w)));
}

/* What the exit status cannot tell by itself is said here. */
int
worker_verdict(const struct worker *w)
{
	if (w->signal == SIGPIPE || (w->signal == SIGINT && w->status == EX_OK))
		loop_die(w->signal);
	if (w->status != EX_OK)
		return w->status;
	if (w->copy_failed)
		return EX_TEMPFAIL;
	if (never_took(w))
		tool_fail(EX_UNAVAILABLE, "could not subscribe within the time limit%s%s",
		    has_trouble(w) ? ": " : "", w->trouble);
	if (w->recount.repeats > 0)
		tool_fail(EX_TEMPFAIL, "%s, and %zu of the %" PRId64 " finished messages may be duplicates",
		    w->link.loss, w->recount.repeats, w->succeeded);
	if (!did_enough(w))
		fail_few(w);
	if (has_trouble(w))
		tool_warn("stopped while disconnected: %s", w->trouble);
	return EX_OK;
}
