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
	/* The broker refuses to count this queue over AMQP, so only the API's statistics are used. */
	bool		 denied;
	int64_t		 published;
};

struct queue_drain {
	bool		 with_retries;
	char		 dead[NAME_BYTES + 1];	/* the name of the work queue's dead-letter queue, or "" */
	struct drain_queue *queues;	/* the work queue, followed by its retry queues */
	size_t		 count;
	int64_t		 max_pause_ms;	/* the longest pause between polls: half the shortest retry delay */
	int		 empty_polls;	/* consecutive polls in which current statistics showed every queue empty */
	bool		 no_consumer;	/* the API's statistics show no consumer on the work queue */
	struct drain_backlog {		/* the first queue that is not known to be empty */
		char	 queue[NAME_BYTES + 1];
		int64_t	 messages;	/* its message count; 0 or negative if current statistics are lacking */
		bool	 unacked;	/* all of those messages are unacknowledged */
	} backlog;
};

void	drain_start(struct queue_drain *d, const char *queue, bool with_retries);	/* call api_open() first */
/* Polls the queues once; `e' has the work queue's AMQP counts.  Reports any failure, and returns an exit status. */
int	drain_poll(struct queue_drain *d, struct order_session *s, const struct rmq_event *e, int64_t deadline);
/* Whether enough polls found all queues empty.  The caller must still verify the work queue's count over AMQP. */
bool	drain_is_done(const struct queue_drain *d);
/* Prints how many jobs the dead-letter queue holds, or that this is unknown.  Prints nothing if it is empty. */
void	drain_report_dead(const struct queue_drain *d, struct order_session *s, int64_t deadline);

#endif
