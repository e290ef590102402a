/* SPDX-License-Identifier: MIT */
/*
 * health - decides when --health-check runs, and which failed jobs its result applies to
 *
 * A check that passes applies to the failures that preceded its start.  One that fails applies to all, until another
 * one passes.  worker/check.c runs the command; this module does no I/O and reads no clock.
 */
#ifndef HEALTH_H
#define HEALTH_H

#include <stddef.h>
#include <stdint.h>

enum { HEALTH_INTERVAL_MS = 2000, HEALTH_DIRECT_MS = 5000 };

/* Other files only read this, apart from setting the state to HEALTH_STARTING at the start. */
struct health {
	enum { HEALTH_UNCHECKED, HEALTH_STARTING, HEALTH_PASSING, HEALTH_FAILING } state;
	bool		 running;
	uint64_t	 failures;	/* failed jobs so far */
	uint64_t	 covered;	/* failed jobs before the last check began */
	uint64_t	 answered;	/* failed jobs for which a check has given its result */
	int64_t		 checked_at, changed_at;
	size_t		 starts;	/* jobs started since the last check ended */
};

/* Records a failed job, and returns its number.  A check has judged it once `answered' reaches that number. */
uint64_t health_job_failed(struct health *h);
/*
 * Records the start of a job.  Returns true if it directly follows a passing check: it is the first job of its slot
 * since then, and its message arrived at most HEALTH_DIRECT_MS after the check.
 */
bool	health_job_started(struct health *h, size_t slots, int64_t delivered_at);
int64_t	health_due_at(const struct health *h);	/* when the next check is due; -1: none is */
void	health_check_started(struct health *h);
void	health_check_ended(struct health *h, bool passed, int64_t now);

/* Returns the number of failed jobs that await a health check.  Each keeps its job slot until then. */
static inline size_t
health_unanswered(const struct health *h)
{
	return (size_t)(h->failures - h->answered);
}

#endif
