/* SPDX-License-Identifier: MIT */
/*
 * shortfall - decides whether messages that were counted, and have not arrived, are still to come; no I/O
 *
 * A quorum queue's leader answers a count, but the replica on the client's node sends the deliveries.  While that one
 * lags, as after its node's restart, the queue reports no messages, and none arrive.  It looks the same if they have
 * expired, were purged, or went to a consumer that has left.
 *
 * A quorum queue goes on counting a cancelled subscription for as long as it has messages (update_or_remove_con/4 in
 * rabbit_fifo.erl).  So the queue's only consumer replaces its subscription, and counts again.  One consumer means that
 * the messages are gone.  Two mean that they are late: the broker requeues them when the replica has caught up, and
 * delivers them to the new subscription.
 *
 * Beside other consumers, the number proves nothing.  A message that no count has shown is not missed.
 */
#ifndef RMQ_SHORTFALL_H
#define RMQ_SHORTFALL_H

#include <stdint.h>

/* All zero at the start; written only by shortfall.c. */
struct shortfall {
	uint64_t	 expected, received;	/* messages on this connection; those that are gone count as received */
	unsigned	 zeros;		/* counts in a row that found no message, with no delivery between */
	enum { SHORTFALL_NONE, SHORTFALL_REPLACED, SHORTFALL_HELD } old;	/* the state of the old subscription */
	int64_t		 since;		/* when the subscription was first replaced for these messages, or 0 */
	int64_t		 due_at;	/* by when messages that the old subscription has given back should arrive */
};

struct shortfall_count {
	int64_t		 now, in_flight_ms;
	uint32_t	 messages, consumers;
	bool		 may_replace;
};

enum shortfall_step {
	SHORTFALL_ANSWER,	/* report the count; if `since' is set, the queue only seems empty */
	SHORTFALL_RECOUNT,
	SHORTFALL_REPLACE	/* replace the subscription, and then count again */
};

/* The queue had so many messages before the connection took any.  This may be repeated. */
void	shortfall_expect(struct shortfall *s, uint32_t messages);
void	shortfall_delivered(struct shortfall *s);
enum shortfall_step shortfall_counted(struct shortfall *s, const struct shortfall_count *count);
void	shortfall_reset(struct shortfall *s, bool connection_lost);

#endif
