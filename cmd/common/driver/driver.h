/* SPDX-License-Identifier: MIT */
/*
 * driver - reads queues for the receivers, move and expect, and ends such a run without losing a message
 *
 * The driver owns the session, the scan, the time limits and the signals, and calls a sink (see sink.h).  A quorum
 * queue can drop a message if the steps of the end are out of order, so a sink can only ask for a stop.
 */
#ifndef DRIVER_DRIVER_H
#define DRIVER_DRIVER_H

#include "driver/sink.h"
#include "loop/interrupt.h"
#include "loop/link.h"
#include "settle/extent.h"
#include "settle/unsettled.h"

struct driver_config {
	struct scan_config scan;
	size_t		 nqueues;	/* of scan.queues, even if they are not scanned */
	const struct rmq_config *session;	/* must outlive the driver */
	const struct sink_ops *ops;
	void		*sink;
	/* After a signal, arriving messages extend the grace period, so that the broker can confirm the last acks. */
	bool		 awaits_arrivals;
};

/* The stage only advances, except to make room in a full queue. */
enum driver_stage {
	DRIVER_READING,
	DRIVER_STOPPING,
	DRIVER_STOPPED,		/* no more deliveries can come */
	DRIVER_CLOSING,
	DRIVER_COUNTING,	/* the broker has confirmed the close, and the scan looks for losses */
	DRIVER_CLOSED		/* that is done too, or the broker is gone */
};

/* Only driver/ writes this. */
struct driver {
	struct driver_config config;
	struct rmq	*mq;
	struct link	 link;
	struct unsettled *unsettled;	/* a sink settles its deliveries through this */
	struct driver_scan *scan;	/* see steps.h */
	struct sink_poll poll;
	uint64_t	 deliveries;	/* on all connections */
	bool		 backlog;	/* deliveries wait in the session, because the sink is full */

	enum driver_stage stage;
	struct interrupt interrupt;
	int64_t		 signal_at;
	bool		 drained;	/* the run has stopped at the end of its queues */
	bool		 timed_out;	/* it has stopped at the sink's time limit */
	bool		 hurried;	/* a signal or a time limit has asked for a quick stop */
	int64_t		 cancel_at;	/* when a postponed cancel of the consumers is due; -1: none is */
	int64_t		 give_up_at;	/* when a stop is abandoned; -1: never */

	/* The result, after driver_finish(). */
	struct rmq_error error;		/* of the session */
	char		 trouble[512];	/* why there was no connection, or "" if there was one */
	bool		 abandoned;	/* a quorum queue may have deliveries that were not requeued in order */
	bool		 copy_failed;	/* copies cannot be published, or messages may have been dropped */
	bool		 dropped;	/* see unsettled_dropped() */
	bool		 gave_up;	/* as in struct scan_progress, for any queue */
	uint64_t	 still_ready;	/* messages that the scanned queues had beyond the scan's end */
};

enum driver_purpose { DRIVER_TAKES, DRIVER_EXAMINES, DRIVER_COUNTS };	/* all but the first want every message */

void	driver_init(struct driver *d, const struct driver_config *config, struct rmq *mq);
/* Subscribes to the next queue.  For a scan, this sets the consumer's prefetch, and how it reads a classic queue. */
void	driver_consume(struct driver *d, struct rmq_consumer consumer, uint64_t most_messages);
/* Call before the first delivery if the sink will acknowledge some messages, and hold up to this many. */
void	driver_reserve(struct driver *d, uint64_t messages);
void	driver_run(struct driver *d);	/* until the run is over, or a second signal has come */
/* The two halves of a turn, for a caller that has phases of its own. */
void	driver_step(struct driver *d);
void	driver_wait(struct driver *d, int64_t deadline);
/* At whatever stage: saves and requeues what is left, sets the result, and frees the session. */
void	driver_finish(struct driver *d);
void	driver_report(const struct driver *d, enum driver_purpose purpose);	/* warns of what was not examined */
void	driver_free(struct driver *d);

/* For each delivery that may be requeued, as in unsettled_add(); it must precede the next two. */
void	driver_track(struct driver *d, const struct rmq_delivery *delivery);
/* Says that a delivery is to be requeued at the end.  `delivery' is NULL if the sink no longer has it as it arrived. */
void	driver_hold(struct driver *d, uint64_t tag, const struct rmq_delivery *delivery);
/* The bytes of output to keep for a slow reader after this delivery, rather than wait with exhausted messages. */
size_t	driver_slack(const struct driver *d, uint64_t tag);
/*
 * For each delivery of a scan.  Returns false if it must be held unexamined, because it was published after the scan
 * began or lies beyond the limit.  `own' says that this run has published it.  May call rmq_decode_properties().
 */
bool	driver_admit(struct driver *d, const struct rmq_delivery *delivery, bool own);
void	driver_counted(struct driver *d, unsigned queue, uint32_t messages, bool shared);	/* for each own count */

void	driver_stop(struct driver *d);
void	driver_stop_drained(struct driver *d);			/* because the queues have nothing more */
void	driver_check_count(struct driver *d, uint64_t taken);	/* stops the run if that is enough for its limits */
void	driver_give_up_within(struct driver *d, int64_t ms);	/* unless the stop already has a deadline */

/* Consumers beyond the first for each queue read the queues again, in the same order. */
const char *driver_queue(const struct driver *d, size_t consumer);
struct scan_progress driver_progress(const struct driver *d, unsigned queue);
bool	driver_is_between_pages(const struct driver *d);
/* Whether the test of copies holds up the next page, so that a lack of deliveries says nothing about the queues. */
bool	driver_is_suspended(const struct driver *d);
bool	driver_is_alarmed(const struct driver *d);	/* the broker has raised a memory alarm */
bool	driver_defers_acks(const struct driver *d);	/* the scan awaits its first count, which an ack would blur */

static inline bool
driver_stopping(const struct driver *d)
{
	return d->stage >= DRIVER_STOPPING;
}

#define DRIVER_CUT_SHORT "stopped by %s before it found the end of the queue"
#define DRIVER_LEFT_OUT "not done: the run may have left out messages"
#define DRIVER_ABANDONED "the connection ended before its messages were requeued; a quorum queue counts that, and " \
	"drops those at its delivery limit"

#endif
