/* SPDX-License-Identifier: MIT */
/* The prefetch, spare channels and batched acks, for scans and fast consumers; an addition to rmq.h. */
#ifndef RMQ_TUNING_H
#define RMQ_TUNING_H

#include <rmq.h>

/*
 * Changes the prefetch of the n-th rmq_consume(), from 0.  Its subscription is replaced, and earlier deliveries do not
 * count against the new one.  It is also replaced when the prefetch is used up by some of the `set_aside' deliveries
 * that the caller keeps for later.  For a browsing, stream, exclusive or single active consumer, the change waits for
 * its next subscription.
 */
void		 rmq_prefetch(struct rmq *mq, unsigned consumer, uint16_t count, size_t set_aside);
/* A change holds up deliveries.  Returns when the last one ended; 0: there was none; -1: one is in progress. */
int64_t		 rmq_prefetch_changed_at(const struct rmq *mq);
struct rmq_window {
	uint16_t	 prefetch;		/* the prefetch that is in effect */
	bool		 saturated;		/* the prefetch is used up by unacknowledged deliveries */
	bool		 subscribed;		/* deliveries for this consumer can be in flight */
	bool		 pending;		/* a change of the subscription, or rmq_ping(), is not complete */
	bool		 replaceable;		/* rmq_prefetch() has worked, so other consumers get messages too */
	bool		 uses_get;		/* it reads with basic.get, so the broker counts no consumer for it */
	size_t		 unsettled;
	size_t		 owed;	/* deliveries that were unacknowledged on a lost connection, and have not come again */
	bool		 may_owe;		/* the broker may not have noticed the lost connection yet */
	bool		 lost_by_get;		/* that connection read with basic.get, so it counts as no consumer */
	bool		 owes_long;		/* a message that took too long to arrive is among those owed */
	int64_t		 lags_since;		/* since when assigned messages are known to be late, or 0 */
};
struct rmq_window rmq_window(const struct rmq *mq, unsigned consumer);
/* Tells the n-th rmq_consume() what the caller had counted in its queue before; see rmq_count_queue(). */
void		 rmq_expect_messages(struct rmq *mq, unsigned consumer, uint32_t messages);
/* Counts cancelled subscriptions with unacknowledged deliveries.  A quorum queue counts each of them as a consumer. */
size_t		 rmq_cancelled_subscriptions(const struct rmq *mq, unsigned consumer);
/* Makes rmq_window() report an active consumer as pending until the broker has read all that was sent so far. */
void		 rmq_ping(struct rmq *mq, unsigned consumer);
/*
 * Asks for spare channels, to which a browsing consumer moves when it holds many deliveries.  They are opened before
 * its next subscription.  Exceeding a user's channel limit closes the connection (RMQ_LOST with RMQ_REFUSAL_LIMIT), so
 * call this only while that can duplicate nothing.  The next connection opens fewer.
 */
void		 rmq_reserve_channels(struct rmq *mq, size_t count);
/*
 * Requeues some deliveries early, once a browsing consumer has stopped.  It closes each earlier channel that holds only
 * delivery tags below `tag', and the broker then requeues that channel's deliveries.  All other tags stay valid.
 */
void		 rmq_release_before(struct rmq *mq, uint64_t tag);
/* Whether keeping the requeue order needs another channel. */
bool		 rmq_needs_channel(const struct rmq *mq);
int64_t		 rmq_answer_time(const struct rmq *mq);	/* the round-trip time to the broker in ms, through any proxy */
/*
 * Pauses or resumes the n-th rmq_consume() while the others run.  Call it repeatedly, because a resume takes effect
 * only once the cancel is complete.
 */
void		 rmq_exclude(struct rmq *mq, unsigned consumer, bool excluded);

/* Returns how many of these ascending tags, from the first on, one cumulative ack covers without covering others. */
size_t		 rmq_ack_span(const struct rmq *mq, const uint64_t *tags, size_t ntags);
/*
 * Returns the tag for a cumulative ack or nack of at most n of the oldest unacknowledged deliveries; 0 if there is
 * none.  A browsing consumer must use this, because its deliveries may be on several channels.
 */
uint64_t	 rmq_unacked_through(const struct rmq *mq, size_t n);
/*
 * Gives the caller the buffer of a large body, which then stays valid until the caller frees it.  Returns false, and
 * does nothing, if the body came in one frame and has no buffer of its own.
 */
bool		 rmq_take_body(struct rmq *mq, const struct rmq_delivery *d, struct rmq_buffer *to);
/*
 * rmq_stocked(mq, true) says that the caller has enough unstarted deliveries, so new ones need not wake it.
 * rmq_prepare() then lets it sleep until RMQ_REST_MS after the last read, and acks are batched for as long.  The
 * setting is false at first, and stays until it is changed.
 */
enum { RMQ_REST_MS = 10 };
void		 rmq_stocked(struct rmq *mq, bool stocked);

#endif
