/* SPDX-License-Identifier: MIT */
/*
 * browse - reads queues page by page, and knows when a scan has seen what they had at its start
 *
 * Pages.  A scan holds what it passes over, and these deliveries use up the prefetch.  So the consumers are paused and
 * resumed with a new prefetch, until the limit.  A stop has to wait for everything that was asked for, so the first
 * page is one message, and each further one is what the last one suggests will arrive within two seconds.
 *
 * The end.  The queues are counted after the first delivery and then twice a second.  From these counts and the
 * deliveries, cutoff.h decides which messages are later arrivals, and when the scan ends.
 */
#ifndef BROWSE_H
#define BROWSE_H

#include <rmq.h>

enum { BROWSE_DEFAULT_LIMIT = UINT16_MAX, BROWSE_MAX_LIMIT = INT32_MAX };

struct browse_config {
	const char *const *queues;	/* in the order of their consumers */
	size_t		 nqueues;
	uint64_t	 limit;		/* of the unsettled deliveries of each queue */
	uint16_t	 prefetch;	/* bounds a page, and the deliveries in flight; at most the limit */
	bool		 fixed;		/* every page is the whole prefetch */
	bool		 peeks;		/* see cutoff.h */
	bool		 filters;	/* the end applies even while nothing is held */
	bool		 follows;	/* there is no end, and the caller counts the queues */
};

struct browse_progress {
	int64_t		 length;	/* of the queue at the start; -1: unknown */
	uint64_t	 surplus;	/* deliveries that are not to be examined */
	bool		 complete;	/* the scan has reached its end */
	bool		 gave_up;	/* so old messages may be left */
	bool		 exhausted;	/* no further delivery is expected, so a count need not wait for silence */
};

/* The session and the names must outlive it.  Exits if there is no memory. */
struct browse *browse_new(const struct browse_config *config, struct rmq *mq, const struct rmq_config *session);
void	browse_free(struct browse *b);
uint16_t browse_first_page(const struct browse *b);	/* the prefetch for rmq_consume() */
/* Before the first delivery, for a caller that will acknowledge some of so many messages and hold the others. */
void	browse_reserve(struct browse *b, uint64_t messages);

/*
 * False: it is a later arrival, or beyond the end or the limit, and is to be held unexamined.  `returned': it is the
 * caller's own copy.  May call rmq_decode_properties().
 */
bool	browse_delivered(struct browse *b, const struct rmq_delivery *d, bool returned);
/* For every event; true if it is the browser's own.  `stopping': the caller has stopped the consumers. */
bool	browse_event(struct browse *b, const struct rmq_event *e, bool stopping);
/* At every turn until the caller stops.  `in_flight': unsettled and not held.  `may_count': no order is pending. */
void	browse_run(struct browse *b, uint64_t in_flight, bool may_count);
int64_t	browse_deadline(const struct browse *b);	/* for the next browse_run(); -1: none */
struct rmq *browse_session(const struct browse *b);	/* see alarm.h; for loop_wait(), and may be NULL */

bool	browse_pausing(const struct browse *b);
/* Until the first count is answered: the delivery that an ack frees could be both counted and added to the count. */
bool	browse_defers_acks(const struct browse *b);
struct browse_progress browse_progress(const struct browse *b, unsigned consumer);
bool	browse_alarmed(const struct browse *b);		/* the caller must stop, with SCAN_ALARM */
bool	browse_abandoned(const struct browse *b);	/* if the caller ends now, it must fail with SCAN_ABANDONED */

#endif
