/* SPDX-License-Identifier: MIT */
/*
 * idle - checks that an idle consumer can still get messages, with a request that changes nothing
 *
 * A node that is cut off from its cluster keeps its connections and answers their heartbeats.  So after 15 s without a
 * delivery, and every 15 s from then on, one of the session's queues is inspected:
 *
 * - Quorum queue: basic.get, which needs a majority, whereas a deposed leader goes on reporting its last counts.  It
 *   finds no message, because a consumer with free prefetch would have got it.
 * - Stream: a passive declare, whose count must not grow.  A reader is not told when its replica is replaced.
 *   A cut-off leader's count stays the same, so with several hosts a brief subscription comes first.  The broker
 *   registers it with the stream coordinator, which needs a majority.
 * - Server-named queue: the removal of a binding that it does not have, which needs a majority with Khepri.  Its own
 *   bindings are repeated first, in case the exchange was deleted and declared again.
 * - Otherwise a passive declare, which must count a consumer.
 */
#ifndef RMQ_IDLE_H
#define RMQ_IDLE_H

#include "consumer/subscription.h"

enum { IDLE_INTERVAL_MS = 15000 };

enum idle_verdict {
	IDLE_PASSED,
	IDLE_PROBED,		/* only the queue's type was found; the real check is still to be made */
	IDLE_CUT_OFF,
	IDLE_STALLED,		/* the stream grows without a delivery */
	IDLE_UNBOUND		/* the exchange of a server-named queue was deleted */
};

/* The state of one consumer's idle checks.  Zeroed for each new channel; written only by idle.c. */
struct idle {
	enum inspect_request asked;
	bool		 probed;
	bool		 no_get;	/* the queue refuses basic.get, because it has a single active consumer */
	bool		 denied;	/* the user lacks the permission for the check */
	unsigned	 failures;	/* consecutive failed checks */
	bool		 has_length;
	uint32_t	 length;	/* the stream's lowest message count since the last delivery */
	uint64_t	 deliveries;	/* the consumer's number of deliveries at the last check */
};

bool	idle_needs_type(const struct idle *i, enum rmq_queue_type type);
/* Chooses the request for the next check.  `settled' says that no delivery is unacknowledged, or was a moment ago. */
enum inspect_request idle_choose(struct idle *i, const struct subscription *s, enum rmq_queue_type type, bool settled);
enum idle_verdict idle_judge(struct idle *i, const struct subscription *s, enum rmq_queue_type type,
	    const struct inspect_result *r, uint64_t deliveries);

#endif
