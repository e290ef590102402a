/* SPDX-License-Identifier: MIT */
/*
 * Poison messages: those that end every connection to which they are delivered.
 *
 * RabbitMQ 4.3, for example, crashes the channel over an AMQP 1.0 message with a UUID property.  Each close counts
 * against the delivery limit of all prefetched messages, so reconnecting as usual would drop the neighbours too.
 * After three closes without progress a browsing consumer gives up, and any other one takes one message at a time.
 *
 * Progress is a delivery beyond those that the last close requeued.  An acknowledgement is none: it can be lost.
 */
#include "session/session.h"

enum { MAX_CLOSES = 3 };

bool
poison_isolates(const struct step *s)
{
	return s->poison.closes >= MAX_CLOSES && s->prefetch > 0 && !s->no_ack && !s->has_offset &&
	    !rmq_table_has(s->arguments, STEP_OFFSET);
}

/* A prefetch cannot be raised, so a second consumer brings the rest; on a stream it would repeat every message. */
bool
poison_delivered(struct step *s, bool redelivered, struct rmq_bytes properties)
{
	if (redelivered && ++s->poison.redeliveries <= s->poison.requeued)
		return false;
	s->poison.closes = 0;
	if (!s->poison.shrunk || rmq_bytes_contain(properties, STEP_OFFSET))
		return false;
	if (s->wanted < s->prefetch)
		s->wanted = s->prefetch;
	return true;
}

static void
count_close(struct step *s, bool suspicious)
{
	struct poison *p = &s->poison;

	if (!suspicious)
		p->closes = 0;
	else if (p->closes++ == 0)
		p->requeued = s->most > s->prefetch ? s->most : s->prefetch;
	p->redeliveries = 0;
}

const struct step *
poison_closed(struct rmq *mq, bool crash, bool lasted)
{
	const struct step *suspect = NULL;
	struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next) {
		if (!s->asked || mq->stopping)
			continue;
		count_close(s, crash || (!lasted && mq->delivered));
		if (s->browse.enabled ? s->poison.closes >= MAX_CLOSES : poison_isolates(s))
			suspect = s;
	}
	return suspect;
}
