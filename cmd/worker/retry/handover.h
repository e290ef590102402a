/* SPDX-License-Identifier: MIT */
/*
 * handover - returns the unprocessed messages of --order-by when the worker stops
 *
 * Closing the channel requeues them in order and before a waiting single active consumer takes over, but a quorum
 * queue counts that as a delivery.  So near the delivery limit the consumers are cancelled, and the messages go
 * through unsettled.h instead: uncounted since RabbitMQ 4.3, as copies at the end of the queue before.
 */
#ifndef HANDOVER_H
#define HANDOVER_H

#include "settle/unsettled.h"

enum { HANDOVER_BUDGET = 2 };	/* of an unknown limit, which stops may use up: enough for a rolling restart */

struct handover {
	struct rmq	*mq;		/* set by the caller, */
	struct unsettled *unsettled;	/* with its deliveries */
	size_t		 spare;		/* set by the caller: by how much --max-jobs reduced the prefetch */
	size_t		 added;		/* of that, taken after all */
	size_t		 held;
	uint64_t	 newest_tag;
	bool		 newest_requeued;	/* by a quorum queue, which may have more such messages */
	int64_t		 wait_until;	/* for deliveries in flight; 0: not waiting; -1: for an answer first */
	bool		 queue_empty;	/* that wait ran out */
	bool		 needs_cancel;	/* the caller must now cancel the consumers */
	bool		 near_limit, returned, warned;
};

/* For each delivery: warns once if its queue cannot keep the order over many stops. */
void	handover_check(struct handover *h, const struct rmq_delivery *d, const char *queue, size_t prefetch);
/* Holds a delivery that was added to unsettled until the end.  set_up: its dead letters go to QUEUE.dead. */
void	handover_hold(struct handover *h, const struct rmq_delivery *d, bool set_up);
/* At every turn once no job is left.  True: the session may be closed once unsettled_idle(). */
bool	handover_run(struct handover *h, size_t prefetch, bool cancelled, bool consuming);
int64_t	handover_deadline(const struct handover *h);	/* -1: none */
void	handover_lost(struct handover *h);		/* all delivery tags are void */

#endif
