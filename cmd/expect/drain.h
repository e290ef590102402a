/* SPDX-License-Identifier: MIT */
/*
 * drain - prove that everything routed to our queue so far has arrived
 *
 * Silence proves nothing, since the connection may be stalled.  So the queue is asked for its depth until it is empty
 * or its backlog has been received.  An answer can overtake deliveries that have left the queue, but not those that
 * left before the previous answer; therefore each depth counts only once the next answer is there.
 */
#ifndef EXPECT_DRAIN_H
#define EXPECT_DRAIN_H

#include <rmq.h>

enum { DRAIN_TIMEOUT_MS = 5000 };

/* All zero at first. */
struct drain {
	uint64_t	 cookie;	/* of the request in flight; 0: none */
	bool		 complete;
	uint64_t	 answers;
	uint32_t	 depth;		/* in the last answer */
	uint64_t	 backlog;	/* deliveries still to come at most, from the second answer on */
};

/* Does nothing if it is complete or waits for an answer. */
void	drain_request(struct drain *drain, struct rmq *mq, const char *queue);
void	drain_event(struct drain *drain, const struct rmq_event *event);

#endif
