/* SPDX-License-Identifier: MIT */
/* One process per request: the body is its standard input or an argument, and the rest is in its environment. */
#include <signal.h>

#include "process/executable.h"
#include "tool/tool.h"
#include "worker/runner/backend.h"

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
		backend_activate(r, backend_job(request), pid);
		return 0;
	}
	if (why.fault != JOB_TOO_LARGE || request->message.delivery == NULL)
		backend_cannot_run(r, &why);
	return why.code;
}

static void
terminate(struct runner_job *job, enum result_reason reason, int sig, int64_t kill_after_ms)
{
	job_kill(job->pid, sig);
	job->result.reason = reason;
	job->deadline = kill_after_ms >= 0 ? rmq_now() + kill_after_ms : -1;
}

static void
cancel(struct runner *r, int sig, int64_t kill_after_ms)
{
	struct runner_job *job;

	TAILQ_FOREACH(job, &r->active, link)
		if (job->result.reason == REASON_NONE || sig == SIGKILL)
			terminate(job, REASON_CANCELLED, sig, kill_after_ms);
}

static void
expired(struct runner *r, struct runner_job *job)
{
	if (job->result.reason == REASON_NONE)
		terminate(job, REASON_TIMEOUT, SIGTERM, r->config.kill_after_ms);
	else
		terminate(job, job->result.reason, SIGKILL, -1);
}

static void
kill_job(struct runner *r, const void *owner, enum result_reason reason)
{
	struct runner_job *job;

	TAILQ_FOREACH(job, &r->active, link)
		if (job->owner == owner)
			terminate(job, job->result.reason != REASON_NONE ? job->result.reason : reason, SIGKILL, -1);
}

static void
exited(struct runner *r, pid_t pid, int wait_status)
{
	struct runner_job *job;

	TAILQ_FOREACH(job, &r->active, link)
		if (job->pid == pid)
			break;
	if (job == NULL)
		return;
	if (job->result.reason != REASON_NONE)
		job_kill(pid, SIGKILL);		/* kills the rest of the job's process group */
	backend_finish(r, job, result_of_wait(wait_status, job->result.reason));
}

struct runner *
runner_open_spawn(const struct runner_config *config)
{
	static const struct runner_ops ops = { .start = start, .cancel = cancel, .expired = expired, .exited = exited,
	    .kill = kill_job };

	executable_warn(config->argv[0], true);
	return backend_open(sizeof(struct runner), &ops, config);
}
