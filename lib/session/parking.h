/* SPDX-License-Identifier: MIT */
/*
 * parking - spreads the deliveries that a browser holds over several channels
 *
 * At each ack, the broker searches the unsettled deliveries of that channel.  So when a browser resumes with many of
 * them, its channel is parked: it only takes settlements from then on, and a new one becomes the session's channel.
 * Delivery tags continue across them.  They are closed oldest first, which keeps the order of a quorum queue.
 */
#ifndef RMQ_PARKING_H
#define RMQ_PARKING_H

#include "consumer/host.h"

struct tag_range {
	uint16_t	 channel;
	uint64_t	 base, last;		/* its session tags are in (base, last] */
};

/* Written only by parking.c. */
struct parking {
	struct tag_range current;
	struct tag_range *parked;
	size_t		 count;
	size_t		 closed;		/* of these, while leaving */
	size_t		 limit;			/* of `count', learnt from a refusal */
	bool		 due;			/* the consumers resume once the channel is parked */
	bool		 requeues;		/* a quorum queue's deliveries are requeued channel by channel */
	bool		 withheld;		/* for that reason: the caller's request to requeue them all */
};

void	parking_init(struct rmq *mq);
void	parking_reset(struct rmq *mq);		/* the channels are gone; frees the memory */
void	parking_lost(struct rmq *mq, const struct rmq_error *e);	/* the connection, before parking_reset() */

bool	parking_resume(struct rmq *mq);		/* false: the consumers may subscribe on the current channel */
void	parking_run(struct rmq *mq);		/* at every turn */
bool	parking_frame(struct rmq *mq, const struct frame *f);	/* false: it is of no parked channel */

uint64_t parking_tag(struct rmq *mq, uint64_t broker_tag);	/* of a delivery; 0: the session has failed */
uint64_t parking_last_tag(const struct rmq *mq, uint64_t tag);	/* of the channel that has this one */
bool	parking_settle(struct rmq *mq, const struct settlement *s);
void	parking_flush(struct rmq *mq);		/* sends the withheld requeues without waiting for their turn */
void	parking_requeue(struct rmq *mq);	/* before session_channel() is closed */
bool	parking_closed(struct rmq *mq);		/* it is; true: another one follows */

#endif
