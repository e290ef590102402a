/* SPDX-License-Identifier: MIT */
/*
 * admission - decides whether a worker consumes, with what prefetch, and which messages it requeues
 *
 * The decision is made afresh in each loop iteration; worker/subscriber.c gathers the facts and carries it out.  A slot
 * is room for one running job, a peer is another consumer of the queue, and lookahead.h says when a job is long.
 *
 * Fair dispatch.  A prefetch changes only with a new subscription, against which running jobs do not count.  A worker
 * can therefore have a long job in every slot and still get messages.  If its queue has other consumers, it then
 * yields: it cancels its consumer and requeues the unstarted messages.  A queue's only consumer stays, because a queue
 * without one can expire, and looks unserved to monitoring and to RPC clients.  A worker with several queues does not
 * yield, because the queue that delivers first after each new subscription would starve the others.  One with
 * several slots does not yield during a backlog: no peer is idle, and it would subscribe again for every job.
 *
 * A message is called "counted" if it has been requeued before, and its queue counts each requeue against a delivery
 * limit.  As that limit may be 1, a counted message is never requeued for fairness.  One that waits too long is
 * replaced with a copy: soon if an idle peer can take it, and otherwise only in time for the broker's consumer timeout.
 *
 * Unstarted messages also stay behind long jobs if the prefetch is fixed or has never changed, if a resident handler
 * has read them, and for a while if a requeue may change their order.  A worker that does not yield keeps one for each
 * slot and queue.
 *
 * Where a cancel might delete the queue, a yielding worker stays subscribed and requeues periodically.  A worker that
 * is suspended, by a pause or a failing health check, stays subscribed to those queues that need it.
 * With --order-by, it stays subscribed and keeps its messages until it stops (see worker/retry/handover.h).
 */
#ifndef ADMISSION_H
#define ADMISSION_H

#include "worker/control/lookahead.h"

enum admission_state {
	ADMISSION_STARTING,
	ADMISSION_OPEN,		/* the only state in which the worker subscribes */
	ADMISSION_YIELDING,
	ADMISSION_BUSY,		/* unsubscribed until a job slot is free, as subscribing gets a message at once */
	ADMISSION_CLOSED	/* unsubscribed for a pause, a failing health check, a limit or the shutdown */
};

/* Which of the worker's messages to requeue now.  Each level includes the previous ones. */
enum admission_requeue {
	REQUEUE_NOTHING,
	REQUEUE_MARKED,		/* only messages that are already marked with TASK_REQUEUING */
	REQUEUE_UNSTARTED,	/* also unstarted messages, unless a delivery limit forbids the requeue */
	REQUEUE_COUNTED,
	REQUEUE_WAITING,
	REQUEUE_HANDOVER	/* everything, when --order-by stops; see worker/retry/handover.h */
};

/* Whether a queue has other consumers. */
enum admission_peers { PEERS_PENDING, PEERS_NONE, PEERS_SOME, PEERS_UNKNOWN };

/* Whether a queue needs a paused or unhealthy worker to stay subscribed.  Of several queues, the largest value wins. */
enum admission_need { NEED_NONE, NEED_PENDING, NEED_CONSUMER };

struct admission_config {
	size_t		 queues, slots;
	size_t		 load;		/* messages needed to keep every job slot busy */
	size_t		 prefetch;	/* total prefetch over all queues; 0: chosen automatically */
	bool		 ordered, resident;
	const struct counters *counters;
};

struct admission_facts {
	int64_t		 now, round_trip_ms;
	int64_t		 capacity;	/* see struct lookahead */
	bool		 ready;		/* connected, with the retry queues looked up and the first health check done */
	int64_t		 start_at;	/* the earliest time for the first subscription; -1: not known yet */
	bool		 stopping, breaker_open, handover_cancels;
	bool		 outage_suspected;	/* jobs keep failing, so the prefetch must not grow */
	/* The circuit breaker is open, and all messages that could run have failed before. */
	bool		 needs_untried;
	size_t		 busy_slots, waiting;
	size_t		 in_progress;	/* messages whose job is running, or whose result is still being handled */
	bool		 all_acked;	/* the worker holds no message any more, although acks may be unsent */

	/* Messages whose job has not begun.  These figures are needed only while admission_long_at() is not -1. */
	size_t		 unstarted;	/* unstarted messages that no delivery limit keeps from being requeued */
	size_t		 counted;	/* unstarted messages to copy instead of requeuing; 0 if copying has failed */
	int64_t		 counted_since;	/* arrival time of the oldest message that must be copied */

	/* These describe the subscriptions. */
	bool		 consuming;	/* deliveries can still arrive */
	bool		 changing, saturated;
	/* Replacing the subscription has worked, so there is no single active consumer. */
	bool		 replaceable;
	size_t		 prefetch;	/* the largest prefetch in effect on any queue */

	/* These describe the queues.  The first three are true only if they are known to hold for every queue. */
	bool		 classic, quorum, survives_cancel;
	bool		 reorders;	/* a requeue may move a message to the end */
	enum admission_peers peers;	/* other consumers of the first queue; ignored with several queues */
	enum admission_need need;	/* whether a paused or unhealthy worker must stay subscribed */
	bool		 backlog;	/* the last count of the first queue found ready messages */
};

struct admission_decision {
	enum admission_requeue requeue;
	/* Before requeuing, let worker/outcome/disposition.h decide on each waiting task. */
	bool		 release;
	/* A job slot is free, so messages held for a retry must not use up the prefetch. */
	bool		 refill;
	bool		 ask_peers, ask_type, ask_autodelete;
	bool		 ask_shared_type;	/* probe the type of each queue that has other consumers */
	int64_t		 deadline;	/* when to decide again; -1: no time is set */
};

/* Read-only outside admission.c. */
struct admission {
	struct admission_config config;
	struct lookahead lookahead;
	enum admission_state state;
	bool		 automatic, paused, unhealthy;
	size_t		 prefetch;	/* of each queue, or in total if config.prefetch is given */
	int64_t		 needed_at;	/* when over half of the prefetch was last needed */
	int64_t		 progress_at;	/* when a job last started or ended */
	int64_t		 requeue_since;	/* when the wait before a requeue began; 0: no requeue is waiting */
};

void	admission_init(struct admission *a, const struct admission_config *config);
struct admission_decision admission_decide(struct admission *a, const struct admission_facts *facts);
size_t	admission_prefetch(const struct admission *a, size_t queue);
size_t	admission_total_prefetch(const struct admission *a);
/* Returns when the running jobs count as long-running; -1 if recent jobs were quick, or the prefetch is fixed. */
int64_t	admission_long_at(const struct admission *a);

/* Records a delivery, and returns false if it must be requeued.  `was_idle' says that the worker had no task. */
bool	admission_delivered(struct admission *a, size_t body_size, bool counted, bool was_idle, int64_t now);
void	admission_job_started(struct admission *a, int64_t now);
void	admission_job_ended(struct admission *a, int64_t now);
void	admission_toggle_pause(struct admission *a);
void	admission_set_unhealthy(struct admission *a, bool unhealthy);
void	admission_lost(struct admission *a);	/* call when the subscriptions have been lost */

static inline bool
admission_suspended(const struct admission *a)
{
	return a->paused || a->unhealthy;
}

#endif
