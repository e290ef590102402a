/* SPDX-License-Identifier: MIT */
/*
 * timeout - warns once if a consumer timeout takes back worn messages (see wear.h), which their queue may then drop
 *
 * RabbitMQ 4.3 announces a timeout by cancelling the consumer, as every version does if the queue is deleted.  After a
 * cancel, the warning therefore waits until the session has subscribed again.  A run that is stopping never does, so it
 * warns at once, and names both causes.
 */
#ifndef SETTLE_TIMEOUT_H
#define SETTLE_TIMEOUT_H

#include <rmq.h>

/* All zero in the beginning. */
struct timeout {
	struct timeout_suspicion {
		const char	*queue;		/* of a worn message that was taken back; NULL: there is none */
		bool		 at_limit;	/* see timeout_suspect() */
	} suspicion;
	bool	 warned;
	bool	 dropped;	/* a message that was `at_limit' has been taken back, and its queue may still exist */
};

bool	timeout_may_cause(const struct rmq_event *e);	/* true for an RMQ_LOST that may be due to a timeout */
/*
 * Call at such an event for each worn message, before timeout_event().  `at_limit' says that the message has reached
 * the limit that the user has stated, and has no copy elsewhere.
 */
void	timeout_suspect(struct timeout *t, const char *queue, bool at_limit);
void	timeout_event(struct timeout *t, const struct rmq *mq, const struct rmq_event *e);
void	timeout_stopping(struct timeout *t, const struct rmq *mq);	/* no subscription will follow */

#define TIMEOUT_REMEDY "raise the consumer timeout (by default, the broker's consumer_timeout)"

#endif
