/* SPDX-License-Identifier: MIT */
/*
 * departures - accounts for the unfinished jobs of one queue that have left the worker
 *
 * While the worker is the queue's only consumer (`alone'), each message that is requeued or sent off for a retry is
 * remembered until it comes back.  It is known by its body, which a copy keeps too, so identical messages stand in for
 * each other.
 */
#ifndef DEPARTURES_H
#define DEPARTURES_H

#include "worker/job/tasks.h"

RB_HEAD(departure_set, departure);

/* Other files only read this, apart from setting `alone' at the start. */
struct departures {
	int64_t	 dead;		/* jobs that were moved to QUEUE.dead */
	int64_t	 rejected;	/* jobs that were rejected because of --exit-map or --dead-letter */
	int64_t	 error_replies;
	int64_t	 due_at;	/* when the last expected retry is due */
	int64_t	 own_due_at;	/* when the last retry that this worker itself has sent is due */
	int64_t	 awaited_until;	/* when the failed jobs that were requeued should all be back */
	int64_t	 unreturned;	/* failed jobs requeued recently, less the redeliveries since */
	bool	 alone;		/* no other consumer has been seen, and no lost connection can still be one */
	bool	 redelivered;	/* a redelivery has come, which another worker may be waiting for */
	int64_t	 retries, requeues;	/* retried and requeued messages that have not come back */
	struct departure_set missing;
};

/* Notes that a retry may come back as late as `delay_ms' from now. */
void	departures_expect(struct departures *d, int64_t delay_ms);
void	departures_delivered(struct departures *d, struct task *t, const struct rmq_delivery *delivery);
/* Records how a task has ended.  Requeues are recorded by departures_requeued() instead. */
void	departures_add(struct departures *d, const struct task *t, enum task_fate fate);
void	departures_requeued(struct departures *d, const struct task *t);
/* True if a failed job was requeued, and its redelivery is still expected; that lasts a second at most. */
bool	departures_requeue_pending(const struct departures *d);
void	departures_forget(struct departures *d);	/* stops tracking messages, as another consumer may take them */
/* Returns the number of retries that have not come back, and are not yet due at `when'. */
int64_t	departures_delayed(const struct departures *d, int64_t when);
int64_t	departures_given_up(const struct departures *d);

void	departures_warn_missing(const struct departures *d, const char *queue);
void	departures_warn_discarded(const struct departures *d, const char *queue);	/* rejects and error replies */

#endif
