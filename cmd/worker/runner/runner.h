/* SPDX-License-Identifier: MIT */
/*
 * runner - runs requests and reports their results
 *
 *	spawn.c		a process for each request
 *	pretend.c	the tutorial's second for each dot
 *
 * A runner knows nothing of brokers, retries or scheduling.  It never blocks and never calls back: each request that
 * runner_start() accepted comes out of runner_next() exactly once.
 */
#ifndef RUNNER_H
#define RUNNER_H

#include <sys/queue.h>
#include <sys/types.h>

#include <rmq.h>

#include "output/output.h"
#include "process/environ.h"
#include "worker/job/result.h"

struct runner;

struct runner_config {
	char *const	*argv;
	size_t		 jobs;		/* requests that are worked on at once */
	int64_t		 timeout_ms;	/* for one request; 0: none */
	int64_t		 kill_after_ms;	/* from SIGTERM to SIGKILL at a time limit */
	struct output	*chat;		/* for the tutorial's texts, or NULL */
};

/* Borrowed only during runner_start(). */
struct runner_request {
	void		*owner;		/* the caller's; returned with the result */
	struct environ_source message;
	struct rmq_bytes input;
	int		 output, errors;	/* for a process of its own; -1: the worker's */
};

/* An accepted request.  Read-only for the caller. */
struct runner_job {
	TAILQ_ENTRY(runner_job) link;
	void		*owner;
	pid_t		 pid;		/* of the process that works on it; 0: none */
	int64_t		 started;
	int64_t		 deadline;	/* -1: none */
	struct result	 result;	/* the reason is set as soon as the job is being terminated */
};

/* These end the program if there is no memory. */
struct runner	*runner_open_spawn(const struct runner_config *config);
struct runner	*runner_open_pretend(const struct runner_config *config);
void		 runner_close(struct runner *r);

/* Returns 0 or an errno value.  Unless runner_failure() is set then, the request itself is at fault. */
int		 runner_start(struct runner *r, const struct runner_request *request);
/* Nonzero: nothing can be run at all.  The cause has been printed, and this is the exit status. */
int		 runner_failure(const struct runner *r);
/* Signals all jobs; SIGKILL follows after `kill_after_ms', unless that is negative. */
void		 runner_cancel(struct runner *r, int sig, int64_t kill_after_ms);

int64_t		 runner_deadline(const struct runner *r);	/* for the next runner_run(); -1: none */
void		 runner_reap(struct runner *r);			/* after SIGCHLD */
void		 runner_run(struct runner *r, int64_t now);	/* in each turn, before runner_next() */
/* The next job that has ended, valid until the next call; NULL: none. */
const struct runner_job *runner_next(struct runner *r);

/* The jobs that are being worked on, oldest first. */
#define RUNNER_FOREACH(job, r) for ((job) = runner_oldest(r); (job) != NULL; (job) = TAILQ_NEXT(job, link))
const struct runner_job *runner_oldest(const struct runner *r);
size_t		 runner_active(const struct runner *r);

#endif
