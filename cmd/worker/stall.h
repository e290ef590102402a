/* SPDX-License-Identifier: MIT */
/*
 * stall - warns if failed messages keep the other messages of a queue from starting
 *
 * Once a job has failed, each queue is sampled every second.  Its clock runs while the worker holds a failed message
 * and others wait behind that, either for its --order-by key or for the prefetch.  The clock pauses while the worker
 * has a reason to start nothing, such as a long job in every slot.  It returns to zero when a message starts that has
 * not failed before, or when none waits.
 */
#ifndef WORKER_STALL_H
#define WORKER_STALL_H

#include <rmq.h>

struct worker;

/* How long failed messages have blocked one queue.  A zeroed struct means that they do not. */
struct stall {
	int64_t		 stalled_ms;
	/* Run time of the current retry, which is added to stalled_ms only if it fails. */
	int64_t		 retry_ms;
	int64_t		 failed, succeeded;	/* the worker's job counters at the last sample */
	int64_t		 clear_ms;	/* time since a sample last found the queue blocked */
	int64_t		 counted_ms, warned_ms;	/* stalled_ms at the last count of the queue, and at the last warning */
	uint64_t	 cookie;	/* request id of the last count of the queue */
	char		*text;		/* the last warning about this stall, or NULL */
};

void	stall_run(struct worker *w, int64_t now);	/* call in each loop iteration */
int64_t	stall_deadline(const struct worker *w);		/* when stall_run() is next due; -1: never */
void	stall_answered(struct worker *w, const struct rmq_event *e);	/* call for each RMQ_ANSWERED */
/* Resets the clock.  Call it when a message starts that has not failed before. */
void	stall_clear(struct worker *w, struct stall *s);

#endif
