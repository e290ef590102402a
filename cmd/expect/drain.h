/* SPDX-License-Identifier: MIT */
/*
 * drain - proves that everything routed to our queue so far has been delivered to us
 *
 * Silence proves nothing, since the connection may be stalled.  So the broker is asked for the queue's depth until the
 * queue is empty or its backlog has been received.  A reply can overtake deliveries that have left the queue, but not
 * those that left before the previous reply; therefore each depth is trusted only once the next reply has arrived.
 * That does not hold for a quorum queue whose replica on our node lags; see lib/consumer/shortfall.h.
 */
#ifndef EXPECT_DRAIN_H
#define EXPECT_DRAIN_H

#include <rmq.h>

enum { DRAIN_TIMEOUT_MS = 5000 };

/* Initialize this structure to zero. */
struct expect_drain {
	uint64_t	 cookie;	/* ID of the pending request for the queue's depth; 0: none */
	bool		 complete;
	bool		 unknown;	/* the last answer was no count */
	uint64_t	 answers;
	uint32_t	 depth;		/* the queue's message count in the broker's last reply */
	uint64_t	 backlog;	/* most deliveries that are still to come; valid from the second reply on */
};

/* Asks the broker for the queue's depth, unless the drain is complete or a request is pending. */
void	drain_request(struct expect_drain *drain, struct rmq *mq, const char *queue);
void	drain_event(struct expect_drain *drain, const struct rmq_event *event);
/* Whether arriving messages bring the proof nearer: they precede a requested count, or belong to the backlog. */
bool	drain_is_behind_messages(const struct expect_drain *drain);

#endif
