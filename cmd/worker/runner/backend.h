/* SPDX-License-Identifier: MIT */
/* backend - the interface that each kind of runner implements, and the helpers that runner.c provides for it */
#ifndef BACKEND_H
#define BACKEND_H

#include "process/executable.h"
#include "process/job.h"
#include "worker/runner/runner.h"

TAILQ_HEAD(runner_jobs, runner_job);

struct runner_ops {
	int	(*start)(struct runner *r, const struct runner_request *request);
	void	(*cancel)(struct runner *r, int sig, int64_t kill_after_ms);
	/* Called when an active job has reached its deadline. */
	void	(*expired)(struct runner *r, struct runner_job *job);

	/* The remaining operations may be NULL. */
	void	(*exited)(struct runner *r, pid_t pid, int wait_status);
	bool	(*has_room)(struct runner *r);
	int64_t	(*ready_at)(struct runner *r);
	void	(*recall)(struct runner *r);
	bool	(*stop)(struct runner *r);
	int64_t	(*prepare)(struct runner *r, struct pollfd *fds);	/* returns the deadline for run() */
	void	(*polled)(struct runner *r, const struct pollfd *fds);
	void	(*run)(struct runner *r, int64_t now);
	void	(*close)(struct runner *r);
};

/* The state that all runners share.  It is the first member of each backend's own struct. */
struct runner {
	const struct runner_ops	*ops;
	struct runner_config	 config;
	struct environ		 environ;
	struct runner_jobs	 active, ended;
	size_t			 nactive, capacity, nfds;
	struct runner_job	*returned;	/* the job that runner_next() last returned; freed by the next call */
	uint64_t		 sequence;
	int			 failure;
	bool			 start_failed;
	/* A handler failed to start, so none is restarted until a health check has ended. */
	bool			 awaits_check;
};

void	*backend_open(size_t size, const struct runner_ops *ops, const struct runner_config *config);
struct runner_job *backend_job(const struct runner_request *request);
/* Marks the job as running from now, which also starts its time limit. */
void	 backend_activate(struct runner *r, struct runner_job *job, pid_t pid);
void	 backend_finish(struct runner *r, struct runner_job *job, struct result result);	/* ends an active job */
void	 backend_return(struct runner *r, struct runner_job *job);	/* hands back a job that never began */
void	 backend_cannot_run(struct runner *r, const struct job_error *why);

#endif
