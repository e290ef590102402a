/* SPDX-License-Identifier: MIT */
/*
 * scan - ends a run that holds deliveries, and reports what it did not examine
 *
 * A quorum queue can drop a message if these steps are out of order, so only this module changes the stage:
 *
 *	scan_stop()		cancels the consumers, or the queue would deliver again what it has just got back
 *	scan_extend()		postpones the caller's deadline while deliveries are still in flight
 *	scan_requeue()		once none can come: copies what is near its delivery limit, and requeues the rest
 *	scan_disconnect()	once the copies are confirmed and their originals acknowledged
 *	scan_finish()		after the caller's loop, at whatever stage: saves and requeues what is left
 *
 * A receiver that takes its messages ends in the same way, with no queue to browse.
 */
#ifndef SETTLE_SCAN_H
#define SETTLE_SCAN_H

#include "settle/browse.h"
#include "settle/unsettled.h"

/* Never decreases.  STOPPED: no more deliveries can come.  CLOSED: the broker has confirmed the close, or is gone. */
enum ending { ENDING_NOT, ENDING_STOPPING, ENDING_STOPPED, ENDING_CLOSING, ENDING_CLOSED };

/* Read-only outside scan.c. */
struct scan {
	struct browse_config config;
	struct rmq	*mq;
	struct browse	*browse;
	struct unsettled *unsettled;	/* until scan_finish() */
	enum ending	 ending;
	int64_t		 cancel_at;	/* of a stop whose cancel is postponed; -1: none */
	bool		 drained;	/* the end of the queues caused the stop */
	bool		 copy_failed;	/* after scan_finish(): a message was requeued without its copy */
	struct scan_rest {		/* of each browsed queue, at its last count */
		uint64_t ready;		/* beyond the scan's end */
		bool	 shared;	/* other consumers may hold messages */
	} *rest;
};

enum scan_purpose { SCAN_TAKES, SCAN_SHOWS, SCAN_SELECTS, SCAN_COUNTS };

/* `browsing' is for unsettled_new().  Exits if there is no memory. */
void	scan_init(struct scan *s, const struct browse_config *config, struct rmq *mq, const struct rmq_config *session,
	    bool browsing);
void	scan_free(struct scan *s);

bool	scan_event(struct scan *s, const struct rmq_event *e);	/* for each but a delivery; true: only for the scan */
bool	scan_page(struct scan *s, uint64_t in_flight, bool may_count);	/* see browse_run(); false: SCAN_ALARM */
void	scan_run(struct scan *s);					/* at every turn */
int64_t	scan_prepare(const struct scan *s, struct rmq *sessions[static 2]);	/* for loop_wait(); the deadline */
void	scan_counted(struct scan *s, unsigned queue, uint32_t messages, bool shared);
void	scan_drained(struct scan *s);					/* before the stop, if the counts caused it */

void	scan_stop(struct scan *s, int64_t cancel_at);		/* -1: cancels at once */
int64_t	scan_extend(struct scan *s, int64_t deadline);
bool	scan_requeue(struct scan *s, bool connected);		/* true: it is done, and scan_disconnect() is due */
void	scan_disconnect(struct scan *s, bool connected);
void	scan_finish(struct scan *s, bool interrupted);		/* before rmq_free() */
void	scan_report(const struct scan *s, enum scan_purpose purpose);

static inline bool
scan_stopping(const struct scan *s)
{
	return s->ending >= ENDING_STOPPING;
}

#define SCAN_ALARM "stopped early to release the held messages: the broker is low on memory and blocks all publishers"
#define SCAN_ABANDONED "the connection ended before its messages were requeued; a quorum queue counts that, and " \
	"drops those at its delivery limit"

#endif
