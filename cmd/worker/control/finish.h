/* SPDX-License-Identifier: MIT */
/*
 * finish - decides when a worker with --until-empty or --until-done has nothing left to do
 *
 * An idle worker counts its queues in rounds (see settle/empty.h), and worker/until.c asks here about each answer.
 * For --until-empty, an empty queue is enough, once its own requeues are back or overdue.  --until-done also
 * waits for retries, so that the last worker to exit leaves none.  AMQP has no count for a job in these places:
 *
 * - Between a retry queue or a publisher and the work queue.  So the queues must stay empty for a second.
 * - In a queue that delays by itself, or in retry queues that the user may not look at.  There the worker waits until
 *   its own retries are due, and for the longest delay after each connect, to cover those of earlier workers.
 * - Inside a quorum retry queue, if the work queue refused it when it was due.  The worker waits while the management
 *   API shows any (see worker/stranded.h).
 * - With a lost connection that the broker has not noticed yet.  The worker waits a limited time for a redelivery.  If
 *   that connection had delivered nothing, a redelivery proves nothing, so it waits while there are other consumers.
 * - Wherever else a message can stay or vanish after the worker has let it go.  A queue's only consumer knows that each
 *   must come back.  The broker may need three minutes for a retry, and RabbitMQ 4.3 can delay a requeue.
 */
#ifndef FINISH_H
#define FINISH_H

#include <stdint.h>

enum finish_mode { FINISH_NEVER, FINISH_WHEN_EMPTY, FINISH_WHEN_DONE };

/*
 * Whether the worker is done with a queue; of several queues, the largest value wins.  FINISH_TENTATIVE waits in case a
 * publisher sends more, but counts as done at a time limit.
 */
enum finish_verdict { FINISH_DONE, FINISH_UNDONE, FINISH_IN_DOUBT, FINISH_TENTATIVE, FINISH_WAIT };

/* Why the worker waits or gives up.  The values from CAUSE_JOBS on mean that the queue was not found empty. */
enum finish_cause {
	CAUSE_NONE, CAUSE_SETTLING, CAUSE_MISSING_REQUEUES, CAUSE_MISSING_RETRIES, CAUSE_STRANDED_RETRIES,
	CAUSE_JOBS, CAUSE_RETRIES, CAUSE_UNCOUNTED_RETRIES, CAUSE_HIDDEN_RETRIES, CAUSE_LOST_CONNECTION
};

/* What is known about one queue when the broker has answered its count. */
struct finish_facts {
	int64_t		 now, quiet_ms;
	unsigned	 rounds;	/* how many earlier counts in a row found all queues empty */
	bool		 empty;
	bool		 at_limit;	/* --count or --max-jobs is reached, so no further job would run */
	bool		 has_ready;	/* the queue has ready messages, or could not be counted for a long time */
	bool		 terminal;
	/* The queue must stay empty for a second, as a retry or requeue may be under way. */
	bool		 settles;
	bool		 may_be_fed;	/* a publisher may be running */
	int64_t		 retries;	/* messages in the retry queues */
	bool		 retries_unknown;	/* one of them, or QUEUE.dead, could not be counted */
	int64_t		 stranded;	/* retries that are due, but have not left their retry queue */
	int64_t		 hidden_until;	/* when the last retry is due that waits where it cannot be counted */
	bool		 may_owe;	/* nothing shows that the broker has noticed a lost connection */
	bool		 may_be_held;	/* a lost connection or another consumer may hold messages of the queue */
	bool		 undelivered;	/* a long message was interrupted, and has not come back */
	int64_t		 missing_retries, missing_requeues;
	int64_t		 dead_lettered;	/* how many of the missing jobs the growth of QUEUE.dead can explain */
	bool		 requeue_pending;	/* a failed job was requeued, and may be back in a moment */
	bool		 may_delay;	/* the queue may delay a requeued message, and not count it meanwhile */
};

struct finish_decision {
	enum finish_verdict verdict;
	enum finish_cause cause;
	bool		 announce;	/* tell the user about this wait; true only once for each cause */
	int64_t		 wait_ms;	/* the longest that the wait will last; 0: it has no limit */
};

struct finish {
	enum finish_mode mode;
	unsigned	 announced;	/* a bit for each finish_cause that the user has been told about */
	int64_t		 redelivery_until;	/* until when a lost connection may still hold messages */
	int64_t		 blind_until;	/* until when a lost connection without deliveries may hold some */
};

enum { FINISH_ROUND_MS = 200 };	/* interval between counts of the queues, after the first two */

/* Records a connection that was lost without the broker closing it.  The broker will have noticed by `until'. */
void	finish_lost(struct finish *f, int64_t until, bool had_delivered);
struct finish_decision finish_decide(struct finish *f, const struct finish_facts *facts);

#endif
