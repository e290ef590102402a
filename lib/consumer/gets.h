/* SPDX-License-Identifier: MIT */
/*
 * gets - decides how many basic.get requests may be in flight on a channel; no I/O
 *
 * Since 4.4.1, RabbitMQ closes the connection if a method arrives on a channel whose unwritten replies number 4,000 or
 * hold 32 MiB (or twice max_message_size, if that is more).  Deliveries to a subscription do not count.
 *
 * A message's size is not known before it arrives, so only a single request is always safe, and that costs a round trip
 * for each message.  We therefore ask for a quarter of the limit, expecting messages like the last one, or like the
 * recent mean if that is more.  Large messages behind small ones can still exceed the limit.
 *
 * After such a close, the session is cautious: it expects every message to be like the largest one so far.  Until it
 * has seen one that is large enough to explain the close, it sends one request at a time.  A scan starts again after a
 * close, so the caution lasts until it is well past that place, and past any further large messages.  After a second
 * close it lasts for ever, so that a scan cannot be sent back to its start again and again.
 */
#ifndef RMQ_GETS_H
#define RMQ_GETS_H

#include <stdint.h>

/* Shared by the consumers of a session, as their channel is.  All zero at the start; written only by gets.c. */
struct gets {
	unsigned	 pending;		/* the consumers' unanswered requests, of any kind */
	unsigned	 most_pending;		/* on this channel */
	uint64_t	 received;		/* messages on this channel */
	uint64_t	 last, largest;		/* sizes of messages, with their properties */
	uint64_t	 bytes, messages;	/* recent totals, for the mean size */
	unsigned	 closes;		/* connections that the broker has closed over unwritten replies */
	uint64_t	 culprit;		/* at the last close, some reply had at least this size */
	uint64_t	 cautious_for;		/* further messages */
};

void	gets_sent(struct gets *g);
void	gets_answered(struct gets *g);
void	gets_delivered(struct gets *g, uint64_t size);
void	gets_exceeded(struct gets *g);		/* call before gets_reset() if the limit has closed the connection */
void	gets_reset(struct gets *g);		/* call when the channel is gone */
unsigned gets_window(const struct gets *g);	/* the most requests that may be unanswered */

#endif
