/* SPDX-License-Identifier: MIT */
/*
 * departures - accounts for the unfinished jobs of one queue that have left the worker
 *
 * While `alone' is set, each message that is requeued or sent off for a retry is remembered until it comes back.  It is
 * known by its body, which a copy keeps too, so identical messages stand in for each other.
 */
#ifndef DEPARTURES_H
#define DEPARTURES_H

#include "worker/job/tasks.h"

RB_HEAD(departure_set, departure);

/* Read-only outside departures.c, once `alone' is set. */
struct departures {
	int64_t	 dead;		/* moved to QUEUE.dead */
	int64_t	 rejected;	/* by --exit-map */
	int64_t	 error_replies;
	int64_t	 due_at;	/* when the last expected retry is due */
	int64_t	 own_due_at;	/* likewise, of those that this worker has sent */
	int64_t	 requeued_at;	/* when a failed job was last requeued */
	int64_t	 unreturned;	/* recent requeues of such jobs, less the redeliveries since */
	bool	 alone;		/* no other consumer has been seen, nor can a lost connection be one */
	bool	 redelivered;	/* a message has come that some worker may be waiting for */
	int64_t	 retries, requeues;	/* that have not come back */
	struct departure_set missing;
};

void	departures_expect(struct departures *d, int64_t delay_ms);	/* a retry may return that late */
void	departures_delivered(struct departures *d, struct task *t, const struct rmq_delivery *delivery);
void	departures_add(struct departures *d, const struct task *t, enum task_fate fate);	/* but no requeue */
void	departures_requeued(struct departures *d, const struct task *t);
bool	departures_requeue_pending(const struct departures *d);	/* of a failed job, within the last second */
void	departures_forget(struct departures *d);	/* the worker is not alone */
int64_t	departures_delayed(const struct departures *d, int64_t when);	/* missing, and not yet due at that time */
int64_t	departures_given_up(const struct departures *d);

void	departures_warn_missing(const struct departures *d, const char *queue);
void	departures_warn_given_up(const struct departures *d, const char *queue);

#endif
