/* SPDX-License-Identifier: MIT */
/*
 * lookahead - estimates how many messages to prefetch beyond those that fill the worker's slots
 *
 * It is the number that the worker finishes in one span, which is 20 ms plus four round trips.  A job that runs for
 * five spans is long.  Resident handlers need thousands of messages on a slow link, and each change of the prefetch has
 * a cost, so their estimate moves in large steps.
 */
#ifndef LOOKAHEAD_H
#define LOOKAHEAD_H

#include <stddef.h>

#include "worker/control/counters.h"

struct lookahead {
	size_t		 load;		/* messages needed to keep every job slot busy */
	bool		 resident;
	int64_t		 round_trip_ms;
	uint64_t	 capacity;	/* bytes that the link delivers in about two seconds; 0: unknown */
	size_t		 estimate;
	bool		 slowed;	/* the estimate has proved too high, and has been 0 since */
	int64_t		 zero_until;	/* the estimate stays 0 until this time */
	size_t		 sample_jobs;	/* jobs that have ended since sample_at */
	int64_t		 sample_at, ended_at;
	size_t		 body_size;	/* moving average of the size of message bodies */
	/* Requeuing the last delivery could exceed its delivery limit, so few messages are prefetched. */
	bool		 counted;
};

int64_t	lookahead_long_ms(const struct lookahead *l);
void	lookahead_delivered(struct lookahead *l, size_t body_size, bool counted, bool was_idle, int64_t now);
void	lookahead_job_ended(struct lookahead *l, int64_t now);
void	lookahead_reset(struct lookahead *l, int64_t now);	/* call when a job has turned out to be long-running */
/* Returns the estimate, reduced near --count or --max-jobs so that few fetched messages are left over. */
size_t	lookahead_within(const struct lookahead *l, const struct counters *c);

#endif
