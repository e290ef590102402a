/* SPDX-License-Identifier: MIT */
/* The prefetch, spare channels and batched acks, for scans and fast consumers; an addition to rmq.h. */
#ifndef RMQ_TUNING_H
#define RMQ_TUNING_H

#include <rmq.h>

/*
 * Asks for another prefetch for the n-th rmq_consume(), from 0.  Its subscription is replaced, and earlier deliveries
 * do not count against the new one.  That also happens when the prefetch is used up by some of `set_aside' deliveries
 * that the caller holds for later.  A browser, a stream's reader, and an exclusive or single active consumer change
 * only with their next subscription.
 */
void		 rmq_prefetch(struct rmq *mq, unsigned consumer, uint16_t count, size_t set_aside);
struct rmq_window {
	uint16_t	 prefetch;		/* in effect */
	bool		 saturated;		/* it is used up */
	bool		 subscribed;		/* as rmq_consuming(), for this consumer */
	bool		 pending;		/* a change of the subscription, or rmq_ping(), is not complete */
	bool		 replaceable;		/* rmq_prefetch() has worked, so other consumers get messages too */
	bool		 uses_get;		/* so the broker counts no consumer for it */
	size_t		 unsettled;
	size_t		 owed;			/* unsettled when a connection was lost, and not redelivered since */
	bool		 may_owe;		/* nothing shows yet that the broker has noticed that loss */
};
struct rmq_window rmq_window(const struct rmq *mq, unsigned consumer);
/* Those that still have unsettled deliveries.  A quorum queue counts each of them as a consumer. */
size_t		 rmq_cancelled_subscriptions(const struct rmq *mq, unsigned consumer);
/* Keeps an active consumer's window pending until the broker has read all that was sent so far. */
void		 rmq_ping(struct rmq *mq, unsigned consumer);
/*
 * Spare channels, on which a browser resumes when it holds many deliveries, are opened before its next subscription.
 * A user's channel limit then closes the connection (RMQ_LOST with RMQ_REFUSAL_LIMIT), so nothing should be in doubt.
 * The next connection opens fewer.
 */
void		 rmq_reserve_channels(struct rmq *mq, size_t count);
/* Requeues the deliveries of the channels that a stopped browser had left before this tag, by closing them. */
void		 rmq_release_before(struct rmq *mq, uint64_t tag);
bool		 rmq_needs_channel(const struct rmq *mq);	/* another one, to requeue in order */
int64_t		 rmq_answer_time(const struct rmq *);	/* ms of a round trip, beyond proxies too */
/* Keeps the n-th rmq_consume() cancelled while the others run.  Repeat it: only a completed cancel can be undone. */
void		 rmq_exclude(struct rmq *mq, unsigned consumer, bool excluded);

/* How many of these ascending tags, from the first on, one ack with all_before settles without settling any other. */
size_t		 rmq_ack_span(const struct rmq *mq, const uint64_t *tags, size_t ntags);
/* The tag that covers the oldest n unsettled deliveries, or fewer; 0: none.  A browser needs these for all_before. */
uint64_t	 rmq_unacked_through(const struct rmq *mq, size_t n);
/*
 * Hands over the buffer of a large body before it is borrowed no longer: the caller frees it, and the body of the
 * delivery stays where it is.  False: the body came in one frame and has no buffer of its own, nothing was done.
 */
bool		 rmq_take_body(struct rmq *, const struct rmq_delivery *, struct rmq_buffer *);
/*
 * True: the caller has enough deliveries that it has not begun with, so others need not wake it.  rmq_prepare()
 * then lets it sleep until RMQ_REST_MS (ms) after the last that was read; what has come by then is read
 * at once.  Acknowledgements wait for each other as long, after the last that were written.  False at first, and to
 * be told anew when it changes.
 */
enum { RMQ_REST_MS = 10 };
void		 rmq_stocked(struct rmq *, bool);

#endif
