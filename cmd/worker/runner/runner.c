/* SPDX-License-Identifier: MIT */
/* What all runners share: the lists of jobs, their deadlines, and reaping. */
#include <stdlib.h>
#include <string.h>

#include "broker/loop.h"
#include "tool/tool.h"
#include "worker/runner/backend.h"

enum { NOT_EXECUTABLE = 126, NOT_FOUND = 127 };

void *
backend_alloc(size_t count, size_t size)
{
	void *memory = calloc(count, size);

	if (memory == NULL)
		tool_fail(EX_OSERR, "cannot run a job: out of memory");
	return memory;
}

void *
backend_open(size_t size, const struct runner_ops *ops, const struct runner_config *config)
{
	struct runner *r = backend_alloc(1, size);

	r->ops = ops;
	r->config = *config;
	TAILQ_INIT(&r->active);
	TAILQ_INIT(&r->ended);
	return r;
}

struct runner_job *
backend_job(const struct runner_request *request)
{
	struct runner_job *job = backend_alloc(1, sizeof *job);

	job->owner = request->owner;
	return job;
}

void
backend_activate(struct runner *r, struct runner_job *job, pid_t pid)
{
	job->pid = pid;
	job->started = rmq_now();
	job->deadline = r->config.timeout_ms > 0 ? job->started + r->config.timeout_ms : -1;
	TAILQ_INSERT_TAIL(&r->active, job, link);
	r->nactive++;
}

void
backend_finish(struct runner *r, struct runner_job *job, struct result result)
{
	job->result = result;
	TAILQ_REMOVE(&r->active, job, link);
	r->nactive--;
	TAILQ_INSERT_TAIL(&r->ended, job, link);
}

void
backend_cannot_run(struct runner *r, const struct job_error *why)
{
	if (r->failure == 0)
		tool_warn("cannot run %s: %s", r->config.argv[0], strerror(why->code));
	if (why->fault == JOB_NOT_FOUND)
		r->failure = NOT_FOUND;
	else
		r->failure = why->fault == JOB_NOT_EXECUTABLE ? NOT_EXECUTABLE : EX_OSERR;
}

int
runner_start(struct runner *r, const struct runner_request *request)
{
	return r->ops->start(r, request);
}

int
runner_failure(const struct runner *r)
{
	return r->failure;
}

void
runner_cancel(struct runner *r, int sig, int64_t kill_after_ms)
{
	r->ops->cancel(r, sig, kill_after_ms);
}

int64_t
runner_deadline(const struct runner *r)
{
	const struct runner_job *job;
	int64_t nearest = -1;

	if (!TAILQ_EMPTY(&r->ended))
		return 0;
	TAILQ_FOREACH(job, &r->active, link)
		nearest = loop_earlier(nearest, job->deadline);
	return nearest;
}

/* Inherited children and orphans are reaped too. */
void
runner_reap(struct runner *r)
{
	int wait_status = 0;
	pid_t pid;

	while ((pid = job_ended(&wait_status)) != 0)
		if (r->ops->exited != NULL)
			r->ops->exited(r, pid, wait_status);
}

void
runner_run(struct runner *r, int64_t now)
{
	struct runner_job *job, *following;

	TAILQ_FOREACH_SAFE(job, &r->active, link, following)
		if (job->deadline >= 0 && job->deadline <= now)
			r->ops->expired(r, job);
}

const struct runner_job *
runner_next(struct runner *r)
{
	struct runner_job *job = TAILQ_FIRST(&r->ended);

	if (job != NULL)
		TAILQ_REMOVE(&r->ended, job, link);
	free(r->returned);
	return r->returned = job;
}

const struct runner_job *
runner_oldest(const struct runner *r)
{
	return TAILQ_FIRST(&r->active);
}

size_t
runner_active(const struct runner *r)
{
	return r->nactive;
}

void
runner_close(struct runner *r)
{
	struct runner_job *job, *following;

	TAILQ_CONCAT(&r->ended, &r->active, link);
	TAILQ_FOREACH_SAFE(job, &r->ended, link, following)
		free(job);
	free(r->returned);
	environ_free(&r->environ);
	free(r);
}
