/* SPDX-License-Identifier: MIT */
/*
 * contents - what a queue holds now, for the decision to delete it
 *
 * AMQP counts only ready messages.  The others are found according to the queue's type:
 *
 * - The management API has a classic queue's current total.
 * - A quorum queue counts every client that holds a message as a consumer.  Its total comes only from samples, so a
 *   new one is awaited if it has consumers, if the last one had messages that are neither ready nor unacked, or if
 *   the queue is made to keep such messages.  Ready or unacked messages in an old sample prove nothing.
 * - A stream's count lags, so a zero is verified by reading the stream.
 */
#ifndef QUEUE_CONTENTS_H
#define QUEUE_CONTENTS_H

#include "order/order.h"

struct contents {
	int		 refusal;	/* the reply code if the queue is missing or may not be counted; else 0 */
	enum rmq_queue_type type;	/* may be unknown, as it is beside ready messages */
	uint32_t	 ready, consumers;
	bool		 at_least;	/* `ready' is only a lower bound, as a stream's count lags */
	/* The messages that are not ready; STATISTICS_UNKNOWN if there is a sign of some, but no current count. */
	int64_t		 held;
	bool		 has_api;	/* the management API knows the queue */
};

enum contents_role {
	CONTENTS_TARGET,	/* the queue that is to be deleted */
	CONTENTS_KEEPER,	/* likewise, and known to keep messages that are neither ready nor unacked */
	CONTENTS_FEEDER		/* a queue whose messages go there; the user may lack permissions on it */
};

/* Counts a queue.  Reports any failure, and returns an exit status, which is EX_OK also if the session has failed. */
int	contents_count(struct order_session *s, const char *name, enum contents_role role, struct contents *c);

#endif
