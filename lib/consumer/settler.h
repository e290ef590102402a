/* SPDX-License-Identifier: MIT */
/*
 * settler - sends acks, nacks and rejects, or defers them while a consumer drains (see consumer.h)
 *
 * It also delays channel.close after a burst.  A RabbitMQ channel has at most 32 uncommitted commands for a quorum
 * queue (quorum_commands_soft_limit).  It buffers further settlements and discards them when it closes, so their
 * messages are delivered again.  Only basic.cancel waits for a commit; after it, the queue has to be given time.
 */
#ifndef RMQ_SETTLER_H
#define RMQ_SETTLER_H

#include "consumer/host.h"

/* The acks, nacks and rejects of one channel.  Zeroed at the start; written only by settler.c. */
struct settler {
	int64_t		 settled_at;			/* when the last ack, nack or reject was sent; 0: never */
	bool		 requeued;			/* a nack or reject on this channel has requeued a message */
	struct rmq_buffer deferred;			/* an array of struct settlement that waits to be sent */
	uint64_t	 burst;	/* settlements sent since the last basic.cancel, however long ago */
	bool		 barrier_sent;
	int64_t		 close_at;	/* when the channel may be closed after a burst of acks; 0 if not waiting */
};

bool	settler_send(struct settler *s, const struct consumer_host *host, const struct settlement *frame, bool defer);
void	settler_release(struct settler *s, const struct consumer_host *host);	/* sends what was deferred */
void	settler_committed(struct settler *s);	/* call after basic.cancel, which makes the queue commit earlier acks */
/*
 * Whether the channel may be closed without losing acks; if not, close_at may say when.  Call it with no reply
 * outstanding.  `linger' forces the wait even after only a few acks.
 */
bool	settler_may_close(struct settler *s, const struct consumer_host *host, bool linger);
void	settler_reset(struct settler *s);		/* call when the channel is gone; frees the memory */

#endif
