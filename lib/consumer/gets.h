/* SPDX-License-Identifier: MIT */
/*
 * gets - decides how many basic.get requests may be in flight on a channel
 *
 * Since 4.4.1, RabbitMQ closes the connection if a method arrives on a channel whose unwritten replies number 4,000 or
 * hold 32 MiB (or twice max_message_size, if that is more).  Deliveries to a subscription do not count.
 *
 * A message's size is not known before it arrives, so only a single request is always safe, and that costs a round trip
 * for each message.  We therefore ask for a quarter of the limit, expecting messages like the last one, or like the
 * recent mean if that is more.  Large messages behind small ones can still exceed the limit.  After that has happened
 * once, or may have, the session sends one request at a time.
 */
#ifndef RMQ_GETS_H
#define RMQ_GETS_H

#include <sys/param.h>

#include <stdint.h>

enum { GETS_MAX_REPLIES = 2048, GETS_MAX_BYTES = 8 << 20, GETS_SAMPLE = 1024 };

/* Shared by the consumers of a session, as their channel is.  All zero at the start. */
struct gets {
	unsigned	 pending;		/* the consumers' unanswered requests, of any kind */
	uint64_t	 last;			/* the size of the last message, with its properties */
	uint64_t	 bytes, messages;	/* recent totals; both are halved at GETS_SAMPLE messages */
	bool		 single;		/* the broker has closed a connection over its unwritten replies */
};

static inline void
gets_delivered(struct gets *g, uint64_t size)
{
	g->last = size;
	g->bytes += size;
	if (++g->messages == GETS_SAMPLE) {
		g->bytes /= 2;
		g->messages /= 2;
	}
}

/* Returns the most requests that may be unanswered. */
static inline unsigned
gets_window(const struct gets *g)
{
	uint64_t expected;

	if (g->single || g->messages == 0)
		return 1;
	expected = MAX(g->last, g->bytes / g->messages);
	return (unsigned)MIN(GETS_MAX_REPLIES, 1 + GETS_MAX_BYTES / (expected + 1));
}

#endif
