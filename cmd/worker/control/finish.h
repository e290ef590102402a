/* SPDX-License-Identifier: MIT */
/*
 * finish - decides when a worker with --until-empty or --until-done has nothing left to do
 *
 * An idle worker counts its queues in rounds (see settle/empty.h), and worker/until.c asks here about each answer.
 * For --until-empty, an empty queue is enough, once its own requeues are back or a second old.  --until-done also
 * waits for retries, so that the last worker to exit leaves none.  AMQP has no count for a job in these places:
 *
 * - Between a retry queue or a publisher and the work queue.  So the queues must stay empty for a second.
 * - In a queue that delays by itself, or in retry queues that the user may not look at.  There the worker waits until
 *   its own retries are due, and for the longest delay after each connect, to cover those of earlier workers.
 * - With a lost connection that the broker has not noticed yet.  The worker waits a limited time for a redelivery.  If
 *   that connection had delivered nothing, a redelivery proves nothing, so it waits while there are other consumers.
 * - Wherever else a message can stay or vanish after the worker has let it go.  A queue's only consumer knows that each
 *   must come back.  The broker may need three minutes for a retry, and RabbitMQ 4.3 can delay a requeue.
 */
#ifndef FINISH_H
#define FINISH_H

#include <stdbool.h>
#include <stdint.h>

enum finish_mode { FINISH_NEVER, FINISH_WHEN_EMPTY, FINISH_WHEN_DONE };

/* Of several queues, the largest counts.  FINISH_TENTATIVE waits for a publisher, but is done at a time limit. */
enum finish_verdict { FINISH_DONE, FINISH_UNDONE, FINISH_IN_DOUBT, FINISH_TENTATIVE, FINISH_WAIT };

/* From CAUSE_JOBS on, the round has not found the queue empty. */
enum finish_cause {
	CAUSE_NONE, CAUSE_SETTLING, CAUSE_MISSING_REQUEUES, CAUSE_MISSING_RETRIES,
	CAUSE_JOBS, CAUSE_RETRIES, CAUSE_UNCOUNTED_RETRIES, CAUSE_HIDDEN_RETRIES, CAUSE_LOST_CONNECTION
};

/* Of one queue. */
struct finish_facts {
	int64_t		 now, quiet_ms;
	unsigned	 rounds;	/* earlier ones in a row that found all queues empty */
	bool		 empty;
	bool		 at_limit;	/* of --count or --max-jobs, so that waiting runs no job */
	bool		 has_ready;	/* or it has been impossible to count for long */
	bool		 terminal;
	bool		 settles;	/* a job may be on its way to the queue, or another worker may miss one */
	bool		 may_be_fed;	/* a publisher may be running */
	int64_t		 retries;	/* in the retry queues */
	bool		 retries_unknown;
	int64_t		 hidden_until;	/* when the last retry that cannot be counted is due */
	bool		 may_owe;	/* nothing shows that the broker has noticed a lost connection */
	bool		 may_be_held;	/* deliveries are owed, or there are other consumers */
	int64_t		 missing_retries, missing_requeues;
	int64_t		 dead_lettered;	/* of those, at most: what the broker has added to QUEUE.dead */
	bool		 requeue_pending;	/* see departures_requeue_pending() */
	bool		 may_delay;	/* the queue may hide a requeue */
};

struct finish_decision {
	enum finish_verdict verdict;
	enum finish_cause cause;
	bool		 announce;	/* the wait; true once for each cause */
	int64_t		 wait_ms;	/* its limit, if it has one */
};

struct finish {
	enum finish_mode mode;
	unsigned	 announced;	/* a bit for each cause */
	int64_t		 owed_until, blind_until;	/* after any lost connection; after one without a delivery */
};

enum { FINISH_ROUND_MS = 200 };	/* between the rounds, after the first two */

/* For a connection that the broker did not close itself, and must have given up by `until'. */
void	finish_lost(struct finish *f, int64_t until, bool had_delivered);
struct finish_decision finish_decide(struct finish *f, const struct finish_facts *facts);

#endif
