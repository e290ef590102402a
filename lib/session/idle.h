/* SPDX-License-Identifier: MIT */
/*
 * idle - checks that an idle consumer can still get messages, and drops the connection if it cannot
 *
 * A node that is cut off from its cluster keeps its connections and answers their heartbeats.  So after 15 s without a
 * delivery, and every 15 s from then on, the session sends one request about one of its queues:
 *
 * - Quorum queue: basic.get, which needs a majority, whereas a deposed leader goes on reporting its last counts.  It
 *   finds no message, because a consumer with free prefetch would have got it.
 * - Server-named queue: its binding once more, which needs a majority from RabbitMQ 4.2 on.
 * - Otherwise a passive declare, which must count a consumer.
 */
#ifndef RMQ_IDLE_H
#define RMQ_IDLE_H

#include "session/inspect.h"

/* What is known about the queue of one step. */
struct queue_check {
	enum rmq_queue_type type;
	bool		 counted;	/* it has reported consumers, so it is no stream */
	bool		 no_get;	/* it has a single active consumer */
	bool		 denied;	/* the user lacks the permission for the check */
	bool		 deleted;	/* since it was declared or found; see session/absent.c */
	unsigned	 failures;	/* in a row */
};

struct idle {
	int64_t		 checked_at;
	int64_t		 held_at;	/* when a delivery was last seen unacknowledged */
	struct step	*step;		/* checked last */
	enum inspect_request asked;
};

int64_t	idle_deadline(const struct rmq *mq);
void	idle_timer(struct rmq *mq, int64_t now, bool unread);	/* unread: deliveries wait for the caller */
void	idle_inspected(struct rmq *mq);		/* after each inspection */
void	idle_reset(struct rmq *mq);		/* the subscriptions are gone */

#endif
