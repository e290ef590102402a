/* SPDX-License-Identifier: MIT */
/*
 * health - decides when --health-check runs, and which failures its result answers for
 *
 * A check that passes answers for the failures that preceded its start.  One that fails answers for all, until another
 * one passes.  worker/check.c runs the command; this module does no I/O and reads no clock.
 */
#ifndef HEALTH_H
#define HEALTH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { HEALTH_INTERVAL_MS = 2000, HEALTH_DIRECT_MS = 5000 };

/* Read-only outside health.c, once the state is HEALTH_STARTING. */
struct health {
	enum { HEALTH_UNCHECKED, HEALTH_STARTING, HEALTH_PASSING, HEALTH_FAILING } state;
	bool		 running;
	uint64_t	 failures, covered, answered;	/* so far; before the last check began; with an answer */
	int64_t		 checked_at, changed_at;
	size_t		 starts;	/* of jobs, since the last check ended */
};

uint64_t health_job_failed(struct health *h);	/* its number; it has an answer once `answered' reaches that */
/* True if the job starts directly after a passing check: as the first of its slot, for a message that was at hand. */
bool	health_job_started(struct health *h, size_t slots, int64_t delivered_at);
int64_t	health_due_at(const struct health *h);	/* of the next check; -1: none */
void	health_check_started(struct health *h);
void	health_check_ended(struct health *h, bool passed, int64_t now);

/* Failed jobs that keep their slots. */
static inline size_t
health_unanswered(const struct health *h)
{
	return (size_t)(h->failures - h->answered);
}

#endif
