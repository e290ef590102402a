/* SPDX-License-Identifier: MIT */
/*
 * browse - reads queues page by page, and knows when a scan has seen what they had at its start
 *
 * Pages.  A scan keeps the messages that it passes over unacknowledged, so they use up the prefetch.  The consumers are
 * therefore cancelled and resubscribed with a new prefetch, until the limit; what one subscription delivers is a page.
 * A stop has to wait for everything that was asked for, so the first page is one message, and each further one is as
 * many as should arrive within two seconds, unless the user has fixed the prefetch.
 *
 * The end.  The queues are counted after the first delivery and then twice a second.  From these counts and the
 * deliveries, cutoff.h decides which messages are later arrivals, and when the scan ends.
 */
#ifndef BROWSE_H
#define BROWSE_H

#include <rmq.h>

#include "settle/extent.h"

/* `mq' and the queue names must outlive the result.  Exits if there is no memory. */
struct browse *browse_new(const struct scan_config *config, struct rmq *mq, const struct rmq_config *session);
void	browse_free(struct browse *b);
uint16_t browse_first_page(const struct browse *b);	/* the prefetch for rmq_consume() */
/* Likewise for rmq_consume().  `messages' is the most that the scan can get, as far as the caller knows. */
enum rmq_subscribing browse_subscribing(const struct browse *b, uint64_t messages);
/*
 * Reserves the channels needed to keep up to `messages' deliveries unacknowledged.  Call it before the first delivery,
 * if the caller will acknowledge some messages and hold the others.
 */
void	browse_reserve(struct browse *b, uint64_t messages);

/*
 * Records a delivery.  Returns false if it must be held unexamined, because it was published after the scan began or
 * lies beyond the limit.  `returned' says that the caller itself published it.  May call rmq_decode_properties().
 */
bool	browse_delivered(struct browse *b, const struct rmq_delivery *d, bool returned);
/*
 * Call for every session event.  Returns true if the event was meant only for this module.  `stopping' says that the
 * caller has cancelled the consumers.
 */
bool	browse_event(struct browse *b, const struct rmq_event *e, bool stopping);
/*
 * Call in each loop iteration until the caller stops.  `in_flight' is the number of deliveries that it is still
 * processing.  `may_count' says that it has no request of its own pending, so the queues may be counted.
 */
void	browse_run(struct browse *b, uint64_t in_flight, bool may_count);
void	browse_suspend(struct browse *b, bool suspended);	/* while it is set, no further page is requested */
int64_t	browse_deadline(const struct browse *b);	/* when browse_run() is next due; -1: never */
/* Returns the connection that watches for a memory alarm, for loop_wait(); may be NULL. */
struct rmq *browse_session(const struct browse *b);

bool	browse_pausing(const struct browse *b);
/*
 * True while acks must wait for the first count of the queue.  An ack would let the broker send another message, which
 * could be included both in that count and in the deliveries.
 */
bool	browse_defers_acks(const struct browse *b);
struct scan_progress browse_progress(const struct browse *b, unsigned consumer);
/* True if the broker has raised a memory alarm.  The caller must then stop. */
bool	browse_alarmed(const struct browse *b);
/* True if a quorum queue may have unsettled deliveries.  A caller that ends now must report SCAN_ABANDONED. */
bool	browse_abandoned(const struct browse *b);

#endif
