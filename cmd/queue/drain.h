/* SPDX-License-Identifier: MIT */
/*
 * drain - whether a queue, and optionally its retry queues, hold no message at all
 *
 * A failed job is always counted by the work queue or by a retry queue, but these cannot be read at one moment.  So a
 * sign of messages in one queue discards what is known of all, and all must be empty in two consecutive polls.  Polls
 * are closer together than the shortest delay, so that no job passes through a retry queue unseen.  If AMQP
 * refuses to count a retry queue, a change in its number of published messages is that sign.
 */
#ifndef QUEUE_DRAIN_H
#define QUEUE_DRAIN_H

#include "message/name.h"
#include "order/order.h"
#include "queue/statistics.h"

struct drain_queue {
	char		 name[NAME_BYTES + 1];
	struct freshness freshness;
	bool		 denied;	/* by AMQP, so only its statistics count */
	int64_t		 published;
};

struct drain {
	bool		 with_retries;
	char		 dead[NAME_BYTES + 1];	/* its dead-letter queue; "": it has none */
	struct drain_queue *queues;	/* the work queue comes first */
	size_t		 count;
	int64_t		 max_pause_ms;	/* between polls */
	int		 empty_polls;	/* consecutive ones in which every queue had a fresh zero */
	bool		 no_consumer;	/* by the work queue's statistics */
	struct drain_backlog {		/* of the first queue that is not known to be empty */
		char	 queue[NAME_BYTES + 1];
		int64_t	 messages;	/* not positive: there are no fresh statistics */
		bool	 unacked;	/* all of them */
	} backlog;
};

void	drain_start(struct drain *d, const char *queue, bool with_retries);	/* after api_open() */
/* `e' is AMQP's latest answer about the work queue.  Returns an exit status, and reports a failure. */
int	drain_poll(struct drain *d, struct order_session *s, const struct rmq_event *e, int64_t deadline);
bool	drain_is_done(const struct drain *d);	/* AMQP has yet to confirm the work queue's zero */
/* Says how many jobs the dead-letter queue holds, or that this is unknown.  Silent if there are none. */
void	drain_report_dead(const struct drain *d, struct order_session *s, int64_t deadline);

#endif
