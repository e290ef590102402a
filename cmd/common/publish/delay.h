/* SPDX-License-Identifier: MIT */
/*
 * delay - messages that wait in the broker until they are due
 *
 * For each power of two there is a queue where messages wait so many seconds,
 * and before it an exchange that sends a message into the queue or past it, to
 * the next smaller one.  The routing key tells them: a word for each power, the
 * largest first, 1 to wait and 0 not to; then the destination.
 *
 *	rmq-delay.4s			exchange and queue
 *	rmq-delay.due			the exchange behind the last one
 *	rmq-delay.queue.NAME		a queue for each destination, where nothing
 *	rmq-delay.exchange.NAME/KEY	waits but what cannot get there; it gives
 *					messages the key that was asked for
 *
 * So a destination that is gone, or full, holds up nobody else's messages.
 * A message whose destination's own queue was deleted does: it stays in its last
 * timer, which hands on only a few at a time.  `queue delete' guards against that.
 */
#ifndef DELAY_H
#define DELAY_H

#include "publish/publish.h"

/* Why a delay queue cannot be named after this destination, or NULL. */
const char *delay_name_problem(const struct target *target);
/* Refuses a broker that is too old for a delay, if one was asked for. */
void	delay_configure(struct rmq_config *config);
/* Declares what a delay needs, if one was asked for.  Exits 67 if that cannot be. */
void	delay_start(struct rmq *, const struct target *);
sender_prepare	delay_message;	/* it goes there instead; not if it would expire, or be copied */

#endif
