/* SPDX-License-Identifier: MIT */
/*
 * reading - decides whether a browsing consumer reads a classic queue with basic.get or with a subscription; no I/O
 *
 * A subscription is faster, and the broker's limit on unwritten replies does not apply to it (see gets.h).  But its end
 * deletes an auto-delete queue, and another consumer can keep it from getting anything, by being exclusive or the
 * single active one.  So before its first delivery the consumer counts the queue, and declares it again as a plain
 * durable one.  It subscribes if the queue has no consumer, and the broker accepts the declaration or objects only to
 * an argument.  The queue is counted again after each cancel, and another consumer then means basic.get for the rest.
 */
#ifndef RMQ_READING_H
#define RMQ_READING_H

#include <rmq.h>

/* Written only by reading.c. */
struct reading {
	enum rmq_subscribing wish;
	enum { READING_UNDECIDED, READING_ASKING, READING_BY_GET, READING_BY_SUBSCRIPTION } state;
	bool		 shared;	/* the last count showed another consumer */
};

struct reading reading_new(enum rmq_subscribing wish);
/* Whether the queue is to be counted and declared first.  `limited' says that the broker limits unwritten replies. */
bool	reading_must_ask(const struct reading *r, bool limited);
void	reading_asked(struct reading *r);
void	reading_counted(struct reading *r, uint32_t other_consumers);
void	reading_answered(struct reading *r, bool outlives_consumers);
void	reading_keep_subscription(struct reading *r);	/* for one that the consumer has without having chosen it */
void	reading_reset(struct reading *r, bool connection_lost);	/* call when the channel is gone */

#endif
