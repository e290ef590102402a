/* SPDX-License-Identifier: MIT */
/*
 * parking - spreads the deliveries that a browser holds over several channels
 *
 * At each ack, the broker searches the unsettled deliveries of that channel.  So when a browser resumes with many of
 * them, its channel is parked: it only takes settlements from then on, and a new one becomes the session's channel.
 * Delivery tags continue across them.  They are closed oldest first, which keeps the order of a quorum queue.
 * Such a queue requeues each subscription's deliveries separately, and keeps their order for at most 32 subscriptions
 * of a channel, so many pages are a reason to park too.
 *
 * A user's channel limit is not announced, and exceeding it closes the connection.  So only spare channels are used,
 * which are opened while nothing is in doubt: at the caller's request, and again at the start of each connection.
 */
#ifndef RMQ_PARKING_H
#define RMQ_PARKING_H

#include "consumer/host.h"

struct tag_range {
	uint16_t	 channel;
	uint64_t	 base, last;		/* its session tags are in (base, last] */
};

/* The further channels of a connection, whether in use or not. */
struct spare_channels {
	size_t		 wanted, requested, open;
	size_t		 limit;			/* learnt from a refusal */
};

/* Written only by parking.c. */
struct parking {
	struct tag_range current;
	struct tag_range *parked;
	size_t		 count;
	size_t		 closed;		/* of these */
	struct spare_channels spare;
	unsigned	 pages;			/* resumptions on the current channel that read a quorum queue */
	bool		 due;			/* the consumers resume once the channel is parked */
	bool		 requeues;		/* a quorum queue's deliveries are requeued channel by channel */
	bool		 withheld;		/* for that reason: the caller's request to requeue them all */
};

void	parking_init(struct rmq *mq);
void	parking_reset(struct rmq *mq);		/* the channels are gone; frees the memory */
void	parking_lost(struct rmq *mq, const struct rmq_error *e);	/* the connection, before parking_reset() */

void	parking_subscribe(struct rmq *mq);	/* the idle consumers, once the spare channels are open */
bool	parking_resume(struct rmq *mq);		/* false: the consumers may subscribe on the current channel */
void	parking_run(struct rmq *mq);		/* at every turn */
bool	parking_frame(struct rmq *mq, const struct frame *f);	/* false: it is of no parked or spare channel */

uint64_t parking_tag(struct rmq *mq, uint64_t broker_tag);	/* of a delivery; 0: the session has failed */
uint64_t parking_last_tag(const struct rmq *mq, uint64_t tag);	/* of the channel that has this one */
bool	parking_settle(struct rmq *mq, const struct settlement *s);
bool	parking_holds_many(const struct rmq *mq);	/* so closing takes the broker a while */
void	parking_flush(struct rmq *mq);		/* sends the withheld requeues without waiting for their turn */
void	parking_requeue(struct rmq *mq);	/* before session_channel() is closed */
bool	parking_closed(struct rmq *mq);		/* it is; true: another one follows */

#endif
