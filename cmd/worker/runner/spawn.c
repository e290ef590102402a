/* SPDX-License-Identifier: MIT */
/*
 * One process per request: the body is its standard input or an argument, and the rest is in its environment.
 *
 * A job with a captured output lasts until that pipe ends, which a background process can delay beyond the command's
 * exit.  Time limits and signals apply to it as before that exit.
 */
#include <signal.h>

#include "process/executable.h"
#include "tool/tool.h"
#include "worker/runner/backend.h"

enum { SILENT_WAIT_MS = 5000 };	/* from a command's exit to the warning that its output is still open */

static int
refuse(struct runner *r, const struct runner_request *request, int code, enum result_reason reason)
{
	struct runner_job *job = backend_job(request);

	backend_activate(r, job, 0);
	backend_finish(r, job, (struct result){ RESULT_REFUSED, code, reason });
	return 0;
}

static int
start(struct runner *r, const struct runner_request *request)
{
	const struct argument *argument = request->argument;
	struct job process = { .argv = argument != NULL ? argument->argv : r->config.argv, .input = request->input,
	    .null_input = argument != NULL, .output = request->output, .errors = request->errors,
	    .requests = request->input_file };
	struct job_error why;
	pid_t pid;

	if (request->bad_parameter)
		return refuse(r, request, 1, REASON_PARAMETER);
	if (argument != NULL && argument->fault != NULL)
		return refuse(r, request, EX_DATAERR, REASON_NONE);
	if (!environ_make(&r->environ, &request->message))
		tool_fail(EX_OSERR, "cannot run %s: out of memory", r->config.argv[0]);
	process.env = r->environ.vars;
	if ((pid = job_start(&process, &why)) > 0) {
		struct runner_job *job = backend_job(request);

		job->capture = request->capture;
		job->forwards = request->forwards;
		backend_activate(r, job, pid);
		return 0;
	}
	if (why.fault != JOB_TOO_LARGE || request->message.delivery == NULL)
		backend_cannot_run(r, &why);
	return why.code;
}

/* The rest of a terminated job's process group is killed, and whoever has left that group can write no more. */
static void
finish(struct runner *r, struct runner_job *job)
{
	bool terminated = job->result.reason != REASON_NONE;

	if (terminated)
		(void)job_kill_rest(job->pid, SIGKILL);
	if (job->capture != NULL)
		pipe_flush(job->capture);
	if (job->capture != NULL && terminated)
		pipe_close(job->capture);
	backend_finish(r, job, job->result);
}

static void
terminate(struct runner *r, struct runner_job *job, enum result_reason reason, int sig, int64_t kill_after_ms)
{
	job->result.reason = reason;
	job->deadline = kill_after_ms >= 0 ? rmq_now() + kill_after_ms : -1;
	if (!job->lingers)
		job_kill(job->pid, sig);
	else if (sig == SIGKILL || !job_kill_rest(job->pid, sig))
		finish(r, job);
}

static void
cancel(struct runner *r, int sig, int64_t kill_after_ms)
{
	struct runner_job *job, *following;

	TAILQ_FOREACH_SAFE(job, &r->active, link, following)
		if (job->result.reason == REASON_NONE || sig == SIGKILL)
			terminate(r, job, REASON_CANCELLED, sig, kill_after_ms);
}

static void
warn_of_writer(const struct runner *r, struct runner_job *job)
{
	if (job->check_at != -1)
		tool_warn("%s: its command has exited, but a background process keeps its output open; detach a daemon "
		    "with '( task ) >/dev/null 2>&1 &'", r->config.describe(job->owner));
	job->check_at = -1;
}

static void
expired(struct runner *r, struct runner_job *job)
{
	if (job->lingers)
		warn_of_writer(r, job);
	if (job->result.reason == REASON_NONE)
		terminate(r, job, REASON_TIMEOUT, SIGTERM, r->config.kill_after_ms);
	else
		terminate(r, job, job->result.reason, SIGKILL, -1);
}

static bool
has_exceeded_limit(const struct runner_job *job)
{
	if (job->capture == NULL || job->result.reason != REASON_NONE)
		return false;
	return captured_is_too_long(job->capture->captured);
}

/* A job that fails may have left a helper running by mistake, so its output is awaited only if somebody gets it. */
static bool
needs_whole_output(const struct runner_job *job)
{
	if (job->capture == NULL || job->result.reason != REASON_NONE)
		return false;
	return !job->forwards || job->result.code == 0;
}

static void
exited(struct runner *r, pid_t pid, int wait_status)
{
	struct runner_job *job;

	TAILQ_FOREACH(job, &r->active, link)
		if (job->pid == pid && !job->lingers)
			break;
	if (job == NULL)
		return;
	job->result = result_of_wait(wait_status, has_exceeded_limit(job) ? REASON_OUTPUT_LIMIT : job->result.reason);
	job->lingers = needs_whole_output(job);
	job->check_at = rmq_now() + SILENT_WAIT_MS;
	if (!job->lingers)
		finish(r, job);
}

static void
run(struct runner *r, int64_t now)
{
	struct runner_job *job, *following;

	TAILQ_FOREACH_SAFE(job, &r->active, link, following)
		if (has_exceeded_limit(job))
			terminate(r, job, REASON_OUTPUT_LIMIT, SIGKILL, -1);
		else if (job->lingers && job->capture->fd == -1)
			finish(r, job);
		else if (job->lingers && job->check_at <= now)
			warn_of_writer(r, job);
}

struct runner *
runner_open_spawn(const struct runner_config *config)
{
	static const struct runner_ops ops = { .start = start, .cancel = cancel, .expired = expired, .exited = exited,
	    .run = run };

	executable_warn(config->argv[0], true);
	return backend_open(sizeof(struct runner), &ops, config);
}
