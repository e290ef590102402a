/* SPDX-License-Identifier: MIT */
/*
 * poison - detects messages that end every connection to which they are delivered
 *
 * RabbitMQ 4.3, for example, crashes the channel over an AMQP 1.0 message with a UUID property.  Each close counts
 * against the delivery limit of all prefetched messages, so reconnecting as usual would drop the neighbours too.
 * After three closes without progress a browsing consumer gives up, and any other one takes one message at a time.
 *
 * Progress is a delivery beyond those that the last close requeued.  Until a message is suspected, the first
 * acknowledgement of a message is progress too.  A repeated one is none, because the earlier one was lost.
 */
#ifndef RMQ_POISON_H
#define RMQ_POISON_H

#include <stddef.h>

struct poison {
	unsigned	 closes;		/* consecutive closed connections without progress */
	size_t		 requeued;		/* the most messages that the first of those closes can have requeued */
	size_t		 redeliveries;		/* redeliveries on this connection */
};

static inline bool
poison_suspected(const struct poison *p)
{
	return p->closes >= 3;
}

static inline void
poison_delivered(struct poison *p, bool redelivered)
{
	if (!redelivered || ++p->redeliveries > p->requeued)
		p->closes = 0;
}

static inline void
poison_acknowledged(struct poison *p)
{
	if (!poison_suspected(p))
		p->closes = 0;
}

static inline void
poison_closed(struct poison *p, bool suspicious, size_t requeued)
{
	if (!suspicious)
		p->closes = 0;
	else if (p->closes++ == 0)
		p->requeued = requeued;
	p->redeliveries = 0;
}

#endif
