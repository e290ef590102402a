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

/*
 * The stage of a scan's end, which only advances.  At ENDING_STOPPED no more deliveries can come.  At ENDING_CLOSED the
 * broker has confirmed the close, or is gone.
 */
enum ending { ENDING_NOT, ENDING_STOPPING, ENDING_STOPPED, ENDING_CLOSING, ENDING_CLOSED };

/* Read-only outside scan.c. */
struct scan {
	struct browse_config config;
	struct rmq	*mq;
	struct browse	*browse;
	struct unsettled *unsettled;	/* the held deliveries; freed by scan_finish() */
	enum ending	 ending;
	int64_t		 cancel_at;	/* when a postponed cancel of the consumers is due; -1: none is */
	bool		 drained;	/* the scan stopped because it reached the end of its queues */
	bool		 copy_failed;	/* set by scan_finish() if a message was requeued without the copy it needed */
	bool		 dropped;	/* set by scan_finish(); see struct unsettled_errors */
	struct scan_rest {		/* what each scanned queue had left at its last count */
		uint64_t ready;		/* messages beyond the scan's end */
		bool	 shared;	/* other consumers may hold messages */
	} *rest;
};

enum scan_purpose { SCAN_TAKES, SCAN_SHOWS, SCAN_SELECTS, SCAN_COUNTS };

/* `browsing' says that the caller requeues messages on purpose, as a peek does.  Exits if there is no memory. */
void	scan_init(struct scan *s, const struct browse_config *config, struct rmq *mq, const struct rmq_config *session,
	    bool browsing);
void	scan_free(struct scan *s);

/* Call for each session event except deliveries.  Returns true if the event was meant only for the scan. */
bool	scan_event(struct scan *s, const struct rmq_event *e);
/* Calls browse_run() unless the scan is stopping.  Returns false if a memory alarm must end it (SCAN_ALARM). */
bool	scan_page(struct scan *s, uint64_t in_flight, bool may_count);
void	scan_run(struct scan *s);					/* call in each loop iteration */
/* Fills in the extra sessions that loop_wait() must poll, and returns the deadline for that wait. */
int64_t	scan_prepare(const struct scan *s, struct rmq *sessions[static 2]);
void	scan_counted(struct scan *s, unsigned queue, uint32_t messages, bool shared);
void	scan_drained(struct scan *s);	/* call before scan_stop() if the end of the queues is the reason to stop */

void	scan_stop(struct scan *s, int64_t cancel_at);		/* cancels the consumers at that time; -1: at once */
int64_t	scan_extend(struct scan *s, int64_t deadline);
/* Requeues the held messages.  Returns true once that is done and scan_disconnect() may be called. */
bool	scan_requeue(struct scan *s, bool connected);
void	scan_disconnect(struct scan *s, bool connected);
void	scan_finish(struct scan *s, bool interrupted);		/* call before rmq_free() */
void	scan_report(const struct scan *s, enum scan_purpose purpose);

static inline bool
scan_stopping(const struct scan *s)
{
	return s->ending >= ENDING_STOPPING;
}

#define SCAN_CUT_SHORT "stopped by %s before it found the end of the queue"
#define SCAN_LEFT_OUT "not done: the run may have left out messages"
#define SCAN_ALARM "stopped early to release the held messages: the broker is low on memory and blocks all publishers"
#define SCAN_ABANDONED "the connection ended before its messages were requeued; a quorum queue counts that, and " \
	"drops those at its delivery limit"

#endif
