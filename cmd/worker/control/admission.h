/* SPDX-License-Identifier: MIT */
/*
 * admission - decides whether a worker consumes, with what prefetch, and which messages it requeues
 *
 * The decision is derived from the facts at each turn; worker/subscriber.c gathers them and carries it out.
 *
 * Fair dispatch.  A prefetch changes only with a new subscription, against which running jobs do not count.  A worker
 * can therefore have a long job in every slot and still get messages.  If its queue has other consumers, it then
 * yields: it cancels its consumer and requeues the unstarted messages.  A queue's only consumer stays, because a queue
 * without one can expire, and looks unserved to monitoring and to RPC clients.  A worker with several queues does not
 * yield, because the queue that delivers first after each new subscription would starve the others.  One with
 * several slots does not yield during a backlog: no peer is idle, and it would subscribe again for every job.
 *
 * A message is counted if it has been requeued before, and its queue counts each requeue against a delivery limit.  As
 * that limit may be 1, a counted message is never requeued for fairness.  One that waits too long is replaced with a
 * copy: soon if an idle peer can take it, and otherwise only in time for the broker's consumer timeout.
 *
 * Unstarted messages also stay behind long jobs if the prefetch is fixed or has never changed, if a resident handler
 * has read them, and for a while if a requeue may change their order.  A worker that does not yield keeps one for each
 * slot and queue.
 *
 * Where a cancel might delete the queue, a yielding worker stays subscribed and requeues periodically.  A worker that
 * is suspended, by a pause or a failing health check, stays subscribed to those queues that need it.
 * With --order-by, it stays subscribed and keeps its messages until the handover at the end.
 */
#ifndef ADMISSION_H
#define ADMISSION_H

#include "worker/control/lookahead.h"

enum admission_state {
	ADMISSION_STARTING,
	ADMISSION_OPEN,		/* the only state with a subscription */
	ADMISSION_YIELDING,
	ADMISSION_BUSY,		/* until a slot is free, because a new subscription gets a message at once */
	ADMISSION_CLOSED	/* by a suspension, a limit or the shutdown */
};

/* Each level includes the previous ones. */
enum admission_requeue {
	REQUEUE_NOTHING,
	REQUEUE_MARKED,		/* the tasks in TASK_REQUEUING */
	REQUEUE_UNSTARTED,	/* except counted ones */
	REQUEUE_COUNTED,
	REQUEUE_WAITING,
	REQUEUE_HANDOVER	/* through worker/retry/handover.h */
};

enum admission_peers { PEERS_PENDING, PEERS_NONE, PEERS_SOME, PEERS_UNKNOWN };	/* a queue's other consumers */

enum admission_need { NEED_NONE, NEED_PENDING, NEED_CONSUMER };		/* of several queues, the largest counts */

struct admission_config {
	size_t		 queues, slots;
	size_t		 load;		/* messages that fill all slots */
	size_t		 prefetch;	/* of all queues together; 0: automatic */
	bool		 ordered, resident;
	const struct counters *counters;
};

struct admission_facts {
	int64_t		 now, round_trip_ms;
	bool		 ready;		/* connected; the lookup of retry queues and the first check are done */
	int64_t		 start_at;	/* the earliest time for the first subscription; -1: not known yet */
	bool		 stopping, breaker_open, handover_cancels;
	bool		 outage_suspected;	/* no larger prefetch: each message could wait for a cooldown */
	bool		 needs_untried;	/* the open breaker has no untried message to run */
	size_t		 busy_slots, waiting;
	size_t		 in_progress;	/* tasks that neither wait for a slot nor are to be requeued */
	bool		 all_acked;	/* no task or handed-over message is left, although acks may be unsent */

	/* Of unstarted tasks; needed only while admission_long_at() is not -1. */
	size_t		 unstarted;	/* without the counted ones */
	size_t		 counted;	/* 0 if they cannot be copied */
	int64_t		 counted_since;	/* when the oldest of them arrived */

	/* Of the subscriptions. */
	bool		 consuming;	/* deliveries can still arrive */
	bool		 changing, saturated;
	bool		 replaceable;	/* so the queue has no single active consumer */
	size_t		 prefetch;	/* the largest that is in effect */

	/* Of the queues.  The first three are false while unknown. */
	bool		 classic, quorum, survives_cancel;
	bool		 reorders;	/* a requeue may move a message to the end */
	enum admission_peers peers;	/* of the first queue, as a worker with several does not yield */
	enum admission_need need;	/* for a suspended worker */
	bool		 backlog;	/* the count of the peers found ready messages */
};

struct admission_decision {
	enum admission_requeue requeue;
	bool		 release;	/* first, let worker/outcome/disposition.h decide on each waiting task */
	bool		 refill;	/* a slot is free, so held messages must not use up the prefetch */
	bool		 ask_peers, ask_type, ask_autodelete;
	bool		 ask_shared_type;	/* of each queue that has peers */
	int64_t		 deadline;	/* of the next decision; -1: none */
};

/* Read-only outside admission.c. */
struct admission {
	struct admission_config config;
	struct lookahead lookahead;
	enum admission_state state;
	bool		 automatic, paused, unhealthy;
	size_t		 prefetch;	/* automatic: of each queue */
	int64_t		 needed_at;	/* when over half of the prefetch was last needed */
	int64_t		 progress_at;	/* when a job last started or ended */
	int64_t		 requeue_since;	/* when a delayed requeue was first wanted; 0: none is */
};

void	admission_init(struct admission *a, const struct admission_config *config);
struct admission_decision admission_decide(struct admission *a, const struct admission_facts *facts);
size_t	admission_prefetch(const struct admission *a, size_t queue);
size_t	admission_total_prefetch(const struct admission *a);
/* When the running jobs become long.  -1: jobs are quick, or the prefetch is fixed. */
int64_t	admission_long_at(const struct admission *a);

/* Returns false if the delivery must be requeued.  `was_idle': the worker had no task. */
bool	admission_delivered(struct admission *a, size_t body_size, bool counted, bool was_idle, int64_t now);
void	admission_job_started(struct admission *a, int64_t now);
void	admission_job_ended(struct admission *a, int64_t now);
void	admission_toggle_pause(struct admission *a);
void	admission_set_unhealthy(struct admission *a, bool unhealthy);
void	admission_lost(struct admission *a);	/* the subscriptions */

static inline bool
admission_suspended(const struct admission *a)
{
	return a->paused || a->unhealthy;
}

#endif
