/* SPDX-License-Identifier: MIT */
/*
 * lookback - starts each stream's consumer N offsets before the end, for --offset -N
 *
 * AMQP does not report a stream's end, so two extra consumers find it while the main one is paused:
 *
 *	CHECKING	One subscribes at "next", and the queue is counted.  Some brokers accept an offset for any
 *			queue, but only a stream then reports no consumers.  Nothing is acknowledged before that answer.
 *	READING		The other subscribes at "last".  The broker sends as much as the prefetch allows in one go.
 *	CLOSING		Its first delivery cancels it, and the rest arrives before the cancel-ok, so no quiet period
 *			is needed.  If that has filled the prefetch, READING resumes from there.  A stream that
 *			delivers nothing for a while is empty.
 *	FOUND		The main consumer subscribes.  The end is the first message at "next", as soon as there is
 *			one, and otherwise behind what was read.  A reconnect does not change it.
 *
 * This takes the place of probe.h.  Consumers are numbered: the main ones, those at "next", and those at "last".
 */
#ifndef CONSUME_LOOKBACK_H
#define CONSUME_LOOKBACK_H

#include "consume/stream.h"
#include "driver/driver.h"

/* Call after subscribing the main consumers.  Returns NULL unless the run begins at --offset -N.  Free with free(3). */
struct lookback *lookback_new(struct driver *driver, const struct consume *what, struct stream *streams);
void	lookback_delivered(struct lookback *l, const struct rmq_delivery *d);	/* for the extra consumers */

/* The functions from here on accept NULL. */

/* Call for each event except deliveries.  Returns true if it answers a count of this module. */
bool	lookback_event(struct lookback *l, const struct rmq_event *e);
/* Call in each loop iteration.  Returns the name of a queue that has proved to be no stream, or NULL. */
const char *lookback_run(struct lookback *l);
int64_t	lookback_deadline(const struct lookback *l);	/* when lookback_run() is next due; -1: never */
bool	lookback_is_searching(const struct lookback *l);

#endif
