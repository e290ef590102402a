/* SPDX-License-Identifier: MIT */
/*
 * stall - warns if failed messages keep the other messages of a queue from starting
 *
 * Once a job has failed, each queue is sampled every second.  Its clock runs while the worker holds a failed message
 * and others wait behind that, either for its key or for the prefetch.  It pauses while the worker has a reason to
 * start nothing, such as a long job in every slot.  It returns to zero when an untried message starts, or none waits.
 */
#ifndef WORKER_STALL_H
#define WORKER_STALL_H

#include <rmq.h>

struct worker;

/* All zero: the queue is not stalled. */
struct stall {
	int64_t		 stalled_ms;
	int64_t		 retry_ms;	/* of a running retry, which count only if it fails */
	int64_t		 failed, succeeded;	/* the counters at the last sample */
	int64_t		 clear_ms;	/* since a sample last found the queue blocked */
	int64_t		 counted_ms, warned_ms;	/* stalled_ms at the last count of the queue, and at the last warning */
	uint64_t	 cookie;	/* of that count */
	char		*text;		/* of that warning, or NULL */
};

void	stall_run(struct worker *w, int64_t now);	/* at every turn */
int64_t	stall_deadline(const struct worker *w);		/* -1: none */
void	stall_answered(struct worker *w, const struct rmq_event *e);	/* for every answer */
void	stall_clear(struct worker *w, struct stall *s);	/* when an untried message starts */

#endif
