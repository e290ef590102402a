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
	uint64_t	 base, last;		/* the session's delivery tags for this channel are in (base, last] */
};

/* The connection's extra channels for holding deliveries, whether in use or not. */
struct spare_channels {
	size_t		 wanted, requested, open;
	size_t		 limit;			/* the most to open, learnt when the broker refused one */
};

/* The session's channel, and the earlier ("parked") ones that only hold deliveries.  Written only by parking.c. */
struct parking {
	struct tag_range current;
	struct tag_range *parked;
	size_t		 count;
	size_t		 closed;		/* how many of the parked channels have been closed */
	struct spare_channels spare;
	unsigned	 pages;			/* how often a quorum queue was resubscribed on the current channel */
	bool		 due;			/* the consumers must move to a new channel before they resume */
	/* Set if the only queue is a quorum queue that needs parking; we then requeue with one nack per channel. */
	bool		 requeues;
	bool		 withheld;	/* the caller's nack of all deliveries waits, to be sent channel by channel */
};

void	parking_init(struct rmq *mq);
void	parking_reset(struct rmq *mq);		/* call when the channels are gone; frees the memory */
/* Call when the connection is lost, before parking_reset(). */
void	parking_lost(struct rmq *mq, const struct rmq_error *e);

void	parking_subscribe(struct rmq *mq);	/* opens the spare channels, and then subscribes the consumers */
bool	parking_resume(struct rmq *mq);		/* true if the consumers must first move to a new channel */
void	parking_run(struct rmq *mq);		/* call in each loop iteration */
/* Handles a frame of an earlier or spare channel.  Returns false if it belongs to another channel. */
bool	parking_frame(struct rmq *mq, const struct frame *f);

/* Converts a delivery's tag on the current channel to the session's tag.  Returns 0 if the session has failed. */
uint64_t parking_tag(struct rmq *mq, uint64_t broker_tag);
/* Returns the last delivery tag of the channel that this tag belongs to, or 0 if the tag is no longer valid. */
uint64_t parking_last_tag(const struct rmq *mq, uint64_t tag);
bool	parking_settle(struct rmq *mq, const struct settlement *s);
bool	parking_holds_many(const struct rmq *mq);	/* whether so many deliveries are held that closing is slow */
void	parking_flush(struct rmq *mq);		/* sends the delayed nacks on all channels at once */
void	parking_requeue(struct rmq *mq);	/* requeues session_channel()'s deliveries; call before closing it */
bool	parking_closed(struct rmq *mq);		/* call once that channel is closed; true if another must be closed */

#endif
