/* SPDX-License-Identifier: MIT */
/*
 * runner - runs requests and reports their results
 *
 *	spawn.c		a process for each request
 *	pretend.c	the tutorial's second for each dot
 *	resident.c	long-lived handlers
 *
 * A runner knows nothing of brokers, retries or scheduling.  It never blocks and calls back only for a name: each
 * request that runner_start() accepted comes out of runner_next() exactly once, with RESULT_NONE if it never began.
 */
#ifndef RUNNER_H
#define RUNNER_H

#include <sys/queue.h>
#include <sys/types.h>

#include <rmq.h>

#include "output/output.h"
#include "process/environ.h"
#include "worker/job/argument.h"
#include "worker/job/pipes.h"
#include "worker/job/result.h"

struct runner;

struct runner_config {
	char *const	*argv;
	size_t		 jobs;		/* requests that are worked on at once */
	int64_t		 timeout_ms;	/* for one request; 0: none */
	int64_t		 kill_after_ms;	/* from SIGTERM to SIGKILL at a time limit */
	struct output	*chat;		/* for the tutorial's texts, or NULL */
	const char	*(*describe)(const void *owner);	/* a request, for a warning */

	/* For resident handlers. */
	struct environ_source environment;
	int64_t		 grace_ms;	/* to exit after the end of their input */
	int64_t		 recycle;	/* requests after which one is replaced; 0: never */
	bool		 send_ahead, suspended;
	struct pipes	*pipes;		/* carry their standard error ... */
	struct output	*errors;	/* ... to this */
};

/* Borrowed only during runner_start(). */
struct runner_request {
	void		*owner;		/* the caller's; returned with the result */
	struct environ_source message;
	struct rmq_bytes input;
	const struct argument *argument;	/* for a process of its own, whose input is then /dev/null; or NULL */
	int		 output, errors;	/* for a process of its own; -1: the worker's */
	bool		 wants_reply;
	int		 reply_file;	/* with wants_reply: a duplicate of `output' that is open until the job ends */
};

/* An accepted request.  Read-only for the caller, who may however take over the text of an ended job. */
struct runner_job {
	TAILQ_ENTRY(runner_job) link;
	void		*owner;
	pid_t		 pid;		/* of the process that works on it; 0: none */
	uint64_t	 sequence;	/* of its start, from 1 */
	int64_t		 started;
	int64_t		 deadline;	/* -1: none */
	int64_t		 check_at;	/* whether it is stopped; -1: never */
	pid_t		 stopped;	/* the process that was last reported as stopped; 0: none */
	struct result	 result;	/* the reason is set as soon as the job is being terminated */
	int		 reply_file;	/* of a process of its own; -1: none */

	/* Of resident handlers. */
	struct rmq_buffer text;		/* of the answer, or else what explains its absence */
	int64_t		 requested_ms;	/* delay before the next attempt; 0: none */
	uint64_t	 id, offset;	/* of the request in the handler's input */
	bool		 wants_reply;
};

/* These end the program if there is no memory, or if resident handlers cannot be executed. */
struct runner	*runner_open_spawn(const struct runner_config *config);
struct runner	*runner_open_pretend(const struct runner_config *config);
struct runner	*runner_open_resident(const struct runner_config *config);
void		 runner_close(struct runner *r);

size_t		 runner_capacity(const struct runner *r);	/* requests in flight at most */
bool		 runner_has_room(struct runner *r);		/* must be asked before each runner_start() */
/* Returns 0 or an errno value.  Unless runner_failure() is set then, the request itself is at fault. */
int		 runner_start(struct runner *r, const struct runner_request *request);
/* Nonzero: nothing can be run at all.  The cause has been printed, and this is the exit status. */
int		 runner_failure(const struct runner *r);
int64_t		 runner_ready_at(struct runner *r);	/* when a handler has survived its start; -1: none runs */
/* Signals all jobs; SIGKILL follows after `kill_after_ms', unless that is negative. */
void		 runner_cancel(struct runner *r, int sig, int64_t kill_after_ms);
void		 runner_recall(struct runner *r);	/* returns the requests that can still be kept from starting */
/* The same, and no more will come.  May be repeated; false: resident handlers have yet to exit. */
bool		 runner_stop(struct runner *r);
/* Resident handlers end with an outage and start anew after it, so that none keeps a broken connection. */
void		 runner_suspend(struct runner *r, bool suspended);
/* Of a resident handler, since the last call.  If so, no handler starts before the next runner_suspend(). */
bool		 runner_start_failed(struct runner *r);
char *const	*runner_environment(struct runner *r);	/* of a job without a message; valid until the next start */

size_t		 runner_nfds(const struct runner *r);
/* Before poll(): writes requests and fills in runner_nfds() descriptors.  Returns their deadline, or -1. */
int64_t		 runner_prepare(struct runner *r, struct pollfd *fds);
void		 runner_polled(struct runner *r, const struct pollfd *fds);
int64_t		 runner_deadline(const struct runner *r);	/* of the jobs; -1: none */
void		 runner_reap(struct runner *r);			/* after SIGCHLD */
void		 runner_run(struct runner *r, int64_t now);	/* in each turn, before runner_next() */
/* The next job that has ended, valid until the next call; NULL: none. */
struct runner_job *runner_next(struct runner *r);

/* The jobs that are being worked on, oldest first. */
#define RUNNER_FOREACH(job, r) for ((job) = runner_oldest(r); (job) != NULL; (job) = TAILQ_NEXT(job, link))
const struct runner_job *runner_oldest(const struct runner *r);
size_t		 runner_active(const struct runner *r);

#endif
