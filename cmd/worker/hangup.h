/* SPDX-License-Identifier: MIT */
/*
 * hangup - keeps a closed terminal from being blamed on messages
 *
 * Each write to a terminal that has hung up fails, and no signal tells the job or the worker of that.  So the failure
 * of a job that has inherited one is marked as result.closed_terminal, and uses no attempt.  After a few such failures
 * no job starts.  All of this ends once a job that began after the hangup has succeeded, as silent jobs do.
 */
#ifndef WORKER_HANGUP_H
#define WORKER_HANGUP_H

#include "worker/job/tasks.h"
#include "worker/output/outputs.h"

/* All zero in the beginning. */
struct hangup {
	unsigned failures;	/* that were blamed on the terminal */
	bool	 is_harmless;	/* a job that began after the hangup has succeeded */
};

/* Call when the task's output is set up, and when it has its result. */
void	hangup_job_starts(const struct hangup *h, const struct outputs *outputs, struct task *t);
void	hangup_job_ended(struct hangup *h, const struct outputs *outputs, struct task *t);
bool	hangup_blocks_jobs(const struct hangup *h);	/* if so, the worker stops once no job is running */

#endif
