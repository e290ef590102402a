/* SPDX-License-Identifier: MIT */
/* counters - what a worker has done so far, and the limits on that */
#ifndef COUNTERS_H
#define COUNTERS_H

#include <stdint.h>

struct counters {
	int64_t		 max_taken;	/* --count; -1: no limit */
	int64_t		 max_started;	/* --max-jobs; 0: no limit */
	int64_t		 taken;		/* messages accepted, less those lost with a connection or requeued unstarted */
	int64_t		 started, succeeded, failed;
	int64_t		 without_output;	/* with --forward: jobs that succeeded and forwarded nothing */
	int64_t		 active_at;	/* when a message last arrived, or its handling last advanced */
};

/* True if --max-jobs is reached.  It can become false again, when a resident handler leaves a request unread. */
static inline bool
counters_all_started(const struct counters *c)
{
	return c->max_started > 0 && c->started >= c->max_started;
}

static inline bool
counters_at_limit(const struct counters *c)
{
	return (c->max_taken >= 0 && c->taken >= c->max_taken) || counters_all_started(c);
}

#endif
