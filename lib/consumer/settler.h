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

/* All zero at the start; written only by settler.c. */
struct settler {
	int64_t		 settled_at;			/* when the last frame was sent; 0: never */
	bool		 requeued;			/* a frame on this channel has requeued a message */
	struct rmq_buffer deferred;			/* of struct settlement */
	uint64_t	 burst;				/* frames since the last commit, however old */
	bool		 barrier_sent;
	int64_t		 close_at;			/* 0: not waiting */
};

bool	settler_send(struct settler *s, const struct consumer_host *host, const struct settlement *frame, bool defer);
void	settler_release(struct settler *s, const struct consumer_host *host);	/* sends what was deferred */
void	settler_committed(struct settler *s);		/* a basic.cancel follows all that was sent */
/* While closing, with no reply outstanding.  With `linger' it waits as after a burst.  If false, see close_at. */
bool	settler_may_close(struct settler *s, const struct consumer_host *host, bool linger);
void	settler_reset(struct settler *s);		/* the channel is gone; frees the memory */

#endif
