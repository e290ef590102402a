/* SPDX-License-Identifier: MIT */
/*
 * What a worker tells on a terminal, answers to SIGUSR2, and tells who supervises it.
 */
#include <sys/ioctl.h>

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "loop/limits.h"
#include "output/progress.h"
#include "tool/plural.h"
#include "tool/tool.h"
#include "worker/backlog.h"
#include "worker/notify.h"
#include "worker/outcome/reply.h"
#include "worker/output_options.h"
#include "worker/pipeline.h"
#include "worker/report.h"
#include "worker/stop.h"

enum { FAILING_RUNS = 10 };

const char *
report_failing(const struct worker *w)
{
	const struct worker_queue *q;

	if (w->outcomes.health.state == HEALTH_FAILING)
		return "the health check fails";
	if (downstream_is_unavailable(&w->outcomes.downstream))
		return "the target of --forward takes no messages";
	QUEUES_FOREACH(q, w)
		if (q->stall.text != NULL)
			return q->stall.text;
	if (w->outcomes.breaker.open)
		return "the circuit breaker is open";
	return w->outcomes.unsuccessful >= FAILING_RUNS ? "none of the last ten jobs has succeeded" : NULL;
}

static void
report_job(const struct runner_job *job, int64_t now)
{
	const struct task *t = job->owner;
	char pid[32] = "";

	if (job->pid != 0)
		snprintf(pid, sizeof pid, "process %ld, ", (long)job->pid);
	tool_warn("running for %.1f s: %s%s, attempt %u%s", (double)(now - job->started) / 1000, pid,
	    task_called(t), t->attempt > 0 ? t->attempt : 1,
	    t->latest.owned ? "" : ", already requeued by the broker");
}

void
report_jobs(const struct worker *w, int64_t now)
{
	size_t sent_ahead = schedule_count(&w->schedule, TASK_RUNNING) - runner_active(w->runner);
	const struct runner_job *job;
	const struct worker_queue *q;

	tool_warn("%zu running, %zu waiting, %zu awaiting a retry, %zu writing output, %zu being moved, %zu replying; "
	    "%" PRId64 " job%s started in %.0f s, %" PRId64 " succeeded%s%s",
	    runner_active(w->runner), schedule_count(&w->schedule, TASK_WAITING) + sent_ahead,
	    schedule_count(&w->schedule, TASK_RESTING), schedule_count(&w->schedule, TASK_WRITING),
	    schedule_count(&w->schedule, TASK_COPYING), schedule_count(&w->schedule, TASK_REPLYING),
	    w->counters.started, plural((uint64_t)w->counters.started), (double)(now - limits_started_at()) / 1000,
	    w->counters.succeeded, w->admission.paused ? "; paused" : "",
	    w->outcomes.breaker.open ? "; one at a time after repeated failures" : "");
	if (pipeline_forwards())
		tool_warn("%zu forwarding to queue '%s'", schedule_count(&w->schedule, TASK_FORWARDING),
		    downstream_queue(&w->outcomes.downstream));
	QUEUES_FOREACH(q, w)
		if (q->stall.text != NULL)
			tool_warn("stalled: %s", q->stall.text);
	if (report_failing(w) != NULL)
		tool_warn("failing: %s; last error: %s", report_failing(w), w->outcomes.last_error);
	RUNNER_FOREACH(job, w->runner)
		report_job(job, now);
}

/* Who sees nothing happen should know what it waits for; a worker that ends by itself tells how. */
void
report_start(const struct worker *w)
{
	char names[256] = "", command[512] = "";
	const struct worker_queue *q;

	if (w->command == NULL || w->counters.max_taken >= 0 || w->finish.mode != FINISH_NEVER || !tool_has_terminal())
		return;
	QUEUES_FOREACH(q, w) {
		strlcat(names, q == w->queues ? "" : "', '", sizeof names);
		strlcat(names, q->temporary ? w->tap->exchange : q->name, sizeof names);
	}
	for (char **word = w->command; *word != NULL; word++) {
		strlcat(command, " ", sizeof command);
		strlcat(command, *word, sizeof command);
	}
	tool_warn("serving %s%s '%s', %zu job%s at once:%s", w->queues->temporary ? "exchange" : "queue",
	    plural(w->nqueues), names, w->jobs, plural(w->jobs),
	    w->command == reply_tutorial_command() ? " Fibonacci numbers" : command);
}

/* On the terminal, only output that passes through the worker in whole lines can clear the line first. */
bool
report_shows_progress(const struct worker *w)
{
	bool passes_through = work_output_options.tag || work_output_options.collect;

	return progress_beside_output() || (stop_is_planned(w) && passes_through && isatty(STDOUT_FILENO));
}

/*
 * With --until-done, a job that will be retried is left, and has not failed yet.  With --until-eof, the number of all
 * jobs is unknown until the input has ended.
 */
void
report_progress(const struct worker *w)
{
	uint64_t done = (uint64_t)w->counters.succeeded, failed, ended;
	bool until_done = w->finish.mode == FINISH_WHEN_DONE;
	int64_t left;

	if (progress_time() == -1 || progress_time() > rmq_now())
		return;
	left = backlog_left(w);
	failed = (uint64_t)(until_done ? queues_given_up(w) : w->counters.failed);
	ended = done + (until_done ? failed : 0);
	progress_tell(&(struct progress_state){
	    .counts = {
		{ done, "done" },
		{ failed, "failed" },
		{ left != -1 ? (uint64_t)left : runner_active(w->runner), left != -1 ? "left" : "running" } },
	    .no_estimate = schedule_count(&w->schedule, TASK_RESTING) > 0 || backlog_retries(w) > 0,
	    .at = ended,
	    .size = left != -1 && !w->input_open ? ended + (uint64_t)left : 0 });
}

/* A job may have left the cursor inside a line.  A terminal's width of blanks wraps to the next line only then. */
static void
start_fresh_line(void)
{
	struct winsize size;

	if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
		fprintf(stderr, "%*s\r", size.ws_col, "");
}

void
report_totals(const struct worker *w)
{
	const struct counters *c = &w->counters;
	int64_t given_up = queues_given_up(w), left = w->jobs_counted - c->succeeded - given_up;
	char failures[64] = "", empty[64] = "", rest[64] = "";

	if (c->started + c->failed == 0 || !(connect_verbose || tool_has_terminal()))
		return;
	if (c->failed > 0)
		snprintf(failures, sizeof failures, "; %" PRId64 " attempt%s failed", c->failed,
		    plural((uint64_t)c->failed));
	if (c->without_output > 0)
		snprintf(empty, sizeof empty, "; %" PRId64 " forwarded nothing", c->without_output);
	if (left > 0 && !shutdown_has(&w->shutdown, SHUTDOWN_DRAINED))
		snprintf(rest, sizeof rest, ", about %" PRId64 " left", left);
	start_fresh_line();
	tool_warn("%" PRId64 " job%s succeeded, %" PRId64 " given up%s%s%s", c->succeeded,
	    plural((uint64_t)c->succeeded), given_up, rest, empty, failures);
}

/* Called when one of these has changed; the first subscription makes it ready. */
void
report_status(const struct worker *w)
{
	const char *failing = report_failing(w);
	char text[1024];

	if (shutdown_requested(&w->shutdown))
		return;
	snprintf(text, sizeof text, "failing: %s", failing != NULL ? failing : "");
	if (!w->link.up)
		notify_status("no connection to the broker");
	else if (w->admission.paused)
		notify_status("paused");
	else if (failing != NULL)
		(w->was_subscribed ? notify_ready : notify_status)(text);
	else if (w->admission.state == ADMISSION_BUSY || w->admission.state == ADMISSION_YIELDING)
		notify_status("all jobs are busy");
	else if (rmq_consuming(w->mq))
		notify_ready("taking messages");
}

void
report_health(struct worker *w)
{
	const char *failing = report_failing(w);

	if (failing != w->failing)
		report_status(w);
	w->failing = failing;
}
