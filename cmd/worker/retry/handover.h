/* SPDX-License-Identifier: MIT */
/*
 * handover - puts the unprocessed messages back in their queue, in order, when a worker with --order-by stops
 *
 * Closing the channel requeues them in order and before a waiting single active consumer takes over, but a quorum queue
 * counts that as a delivery.  So near the delivery limit the consumers are cancelled, and the messages go through
 * unsettled.h instead.  Since RabbitMQ 4.3 that is a nack, which does not count; before, it is a copy at the end of the
 * queue.
 */
#ifndef HANDOVER_H
#define HANDOVER_H

#include "settle/unsettled.h"

/* The delivery count that stops may cause if the queue's limit is unknown.  It is enough for a rolling restart. */
enum { HANDOVER_BUDGET = 2 };

struct handover {
	struct rmq	*mq;		/* the consuming session; set by the caller */
	struct unsettled *unsettled;	/* that session's deliveries; set by the caller */
	size_t		 spare;		/* by how much --max-jobs reduced the prefetch; set by the caller */
	size_t		 restored;	/* how much of `spare' has been added back to the prefetch while stopping */
	size_t		 held;
	uint64_t	 newest_tag;
	/* A quorum queue had requeued the newest delivery, and may have more like it. */
	bool		 newest_requeued;
	/* The end of the wait for deliveries in flight; 0: not waiting; -1: a round trip to the broker comes first. */
	int64_t		 wait_until;
	bool		 queue_empty;	/* the wait for deliveries ended before the prefetch was full */
	bool		 needs_cancel;	/* the caller must now cancel the consumers */
	bool		 near_limit, returned, warned;
};

/* Call for each delivery.  Warns once if the queue's delivery limit is too low to keep the order over many stops. */
void	handover_check(struct handover *h, const struct rmq_delivery *d, const char *queue, size_t prefetch);
/* Holds a delivery, already added to `unsettled', until the end.  `set_up': the queue dead-letters to QUEUE.dead. */
void	handover_hold(struct handover *h, const struct rmq_delivery *d, bool set_up);
/*
 * Call in each loop iteration once no job is left.  Returns true if the session may be closed after copies_idle().
 */
bool	handover_run(struct handover *h, size_t prefetch, bool cancelled, bool consuming);
int64_t	handover_deadline(const struct handover *h);	/* when the wait for deliveries ends; -1: no time is set */
void	handover_lost(struct handover *h);	/* call when the channel is lost, and all delivery tags with it */

#endif
