/* SPDX-License-Identifier: MIT */
/* See check.h. */
#include <sys/wait.h>

#include <stdio.h>

#include "tool/tool.h"
#include "tool/ulimit.h"
#include "worker/check.h"

enum { TIMEOUT_MS = 30 * 1000, NOT_EXECUTABLE = 126, NOT_FOUND = 127 };

/* Applies the result of a health check.  `status' is its exit status, or -1 if it did not exit normally. */
static void
conclude(struct worker *w, int status, const char *how)
{
	struct health *h = &w->outcomes.health;
	struct rmq_bytes line = tail_last_line(w->check.output.data, w->check.output.len);
	char text[TAIL_LINE + 100];

	snprintf(text, sizeof text, "health check %s%s%s%.*s", status == 0 ? "passed" : "failed with ",
	    status == 0 ? "" : how, line.len > 0 ? ": " : "", RMQ_TEXT(line));
	if (h->state == HEALTH_STARTING && (status == NOT_EXECUTABLE || status == NOT_FOUND)) {
		tool_warn("cannot start: %s", text);
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, status);
	} else if ((status == 0) == (h->state == HEALTH_FAILING)) {
		tool_warn("%s; %s", text, status == 0 ? "healthy again" : "starting no job until it passes");
		w->counters.active_at = rmq_now();
	}
	if (status != 0)
		outcome_note_error(&w->outcomes, text, rmq_bytes(""));
	health_check_ended(h, status == 0, rmq_now());
	runner_suspend(w->runner, status != 0);
}

static void
start(struct worker *w)
{
	static char shell[] = "/bin/sh", option[] = "-c";
	char *argv[] = { shell, option, policy_options.health_check, NULL };
	struct job_error why;

	health_check_started(&w->outcomes.health);
	if (!capture_start(&w->check, (struct job){ argv, runner_environment(w->runner), .null_input = true },
	    (struct capture_options){ .timeout_ms = TIMEOUT_MS, .with_errors = true, .tail_only = true }, &why))
		conclude(w, -1, ulimit_strerror(why.code));
}

int64_t
check_deadline(const struct worker *w)
{
	if (w->check.pid != 0)
		return capture_deadline(&w->check);
	return w->shutdown.stage <= STAGE_DRAINING ? health_due_at(&w->outcomes.health) : -1;
}

/* A --resident handler that fails to start also triggers a check, as it may have found its service down. */
void
check_run(struct worker *w, int64_t now)
{
	enum capture_state state = w->check.pid != 0 ? capture_poll(&w->check) : CAPTURE_RUNNING;
	char how[64];

	if (state == CAPTURE_EXITED) {
		job_describe(w->check.status, how, sizeof how);
		conclude(w, WIFEXITED(w->check.status) ? WEXITSTATUS(w->check.status) : -1, how);
	} else if (state != CAPTURE_RUNNING) {
		conclude(w, -1, "a timeout after 30 s");
	}
	if (w->outcomes.health.state == HEALTH_PASSING && runner_start_failed(w->runner))
		health_job_failed(&w->outcomes.health);
	if (w->check.pid == 0 && check_deadline(w) != -1 && check_deadline(w) <= now)
		start(w);
}

void
check_close(struct worker *w)
{
	capture_kill(&w->check);
	rmq_buffer_free(&w->check.output);
}
