/* SPDX-License-Identifier: MIT */
/*
 * scan - ends a run that holds deliveries, and reports what it did not examine
 *
 * A quorum queue can drop a message if these steps are out of order, so only this module changes the stage:
 *
 *	scan_stop()		cancels the consumers, or the queue would deliver again what it has just got back
 *	scan_extend()		postpones the caller's deadline while deliveries are in flight, or copies are tested
 *	scan_requeue()		once none can come: copies what is near its delivery limit, and requeues the rest
 *	scan_disconnect()	once the copies are confirmed and their originals acknowledged
 *	scan_finish()		after the caller's loop, at whatever stage: saves and requeues what is left
 *
 * On RabbitMQ 4.3, any requeue drops an exhausted dead letter (see wear.h).  Once it holds one, a scan therefore reads
 * no further page until it knows that it can publish copies (see copy_test.h).  A move that has got one also reads
 * no further page until its first message is moved or has to stay.  A scan keeps such messages in a file while they are
 * at risk (see safeguard.h).
 *
 * A receiver that takes its messages ends in the same way, with no queue to browse.
 */
#ifndef SCAN_SCAN_H
#define SCAN_SCAN_H

#include "scan/browse.h"
#include "scan/copy_test.h"
#include "scan/safeguard.h"
#include "settle/unsettled.h"

/* Read-only outside scan.c. */
struct scan {
	struct scan_config config;
	struct rmq	*mq;
	struct browse	*browse;
	struct unsettled *unsettled;	/* the held deliveries; freed by scan_finish() */
	struct copy_test *copy_test;	/* also freed by scan_finish() */
	struct safeguard *safeguard;	/* likewise */
	enum scan_stage	 stage;
	int64_t		 cancel_at;	/* when a postponed cancel of the consumers is due; -1: none is */
	bool		 drained;	/* the scan stopped because it reached the end of its queues */
	bool		 resume_due;	/* a page ended while the scan was suspended, and its RMQ_STOPPED is put off */
	bool		 requeuing;	/* scan_requeue() has begun its work */
	bool		 making_room;	/* it consumes again, because a full queue counts only its ready messages */
	/* The test of copies has stopped the scan, or scan_finish() found that messages may have been dropped. */
	bool		 copy_failed;
	bool		 dropped;	/* set by scan_finish(); see unsettled_dropped() */
	struct scan_rest {		/* what each scanned queue had left at its last count */
		uint64_t ready;		/* messages beyond the scan's end */
		bool	 shared;	/* other consumers may hold messages */
	} *rest;
};

/* Exits if there is no memory. */
void	scan_init(struct scan *s, const struct scan_config *config, struct rmq *mq, const struct rmq_config *session);
void	scan_free(struct scan *s);

/* Call for each session event except deliveries.  Returns true if the event was meant only for the scan. */
bool	scan_event(struct scan *s, const struct rmq_event *e);
void	scan_add(const struct scan *s, const struct rmq_delivery *d, const char *queue);	/* as unsettled_add() */
/* Says that a delivery is to be requeued at the end.  `d' is NULL if the caller no longer has it as it arrived. */
void	scan_hold(struct scan *s, uint64_t tag, const struct rmq_delivery *d);
/* The bytes of output to keep for a slow reader after this delivery, rather than wait with exhausted messages. */
size_t	scan_slack(const struct scan *s, uint64_t tag);
/*
 * Calls browse_run() unless the scan is stopping.  Returns NULL, or a line that says why the caller must stop: a memory
 * alarm, or else that copies cannot be published, which sets `copy_failed'.
 */
const char *scan_page(struct scan *s, uint64_t in_flight, bool may_count);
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
	return s->stage >= SCAN_STOPPING;
}

/* Whether the test of copies holds up the next page, so that a lack of deliveries says nothing about the queues. */
static inline bool
scan_suspended(const struct scan *s)
{
	return !scan_stopping(s) && copy_test_pending(s->copy_test);
}

/*
 * Whether deliveries are no part of the scan: they only make room, or the connection has ended and they may be
 * exhausted.  The caller must take them at once, and only pass them to scan_add(), so that they get into the backup.
 */
static inline bool
scan_rescuing(const struct scan *s)
{
	return s->requeuing || (rmq_loss_pending(s->mq) && safeguard_saw_exhausted(s->safeguard));
}

#define SCAN_CUT_SHORT "stopped by %s before it found the end of the queue"
#define SCAN_LEFT_OUT "not done: the run may have left out messages"
#define SCAN_ABANDONED "the connection ended before its messages were requeued; a quorum queue counts that, and " \
	"drops those at its delivery limit"

#endif
