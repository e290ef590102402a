/* SPDX-License-Identifier: MIT */
/*
 * disposition - decides what becomes of a message whose job has failed
 *
 * With --attempts N, and unless an outage or a signal intervenes, a job that always fails runs N times, at least its
 * delays apart, and is then in QUEUE.dead.  Only a copy carries the count to another worker, so a message that has used
 * an attempt leaves as one, unless its queue counts by itself or it has an --order-by key.
 *
 * The decision depends only on the facts and on policy_options.  failure.c gathers the facts and carries it out.
 */
#ifndef DISPOSITION_H
#define DISPOSITION_H

#include "worker/job/tasks.h"
#include "worker/retry/probe.h"

enum disposition_event {
	EVENT_FAILED,
	EVENT_BATCH_FAILED,	/* DO_NOTHING: each of its messages gets EVENT_FAILED */
	EVENT_REQUEUE,		/* a requeue that was decided earlier is due */
	EVENT_DUE,		/* a retry is; DO_NOTHING: it waits for a slot */
	EVENT_NO_SLOT,		/* for a retry that waits in the worker */
	EVENT_RELEASED, EVENT_OFFERED, EVENT_CHARGED,	/* see breaker_release() */
	EVENT_SUSPENDED,	/* each second, while the worker starts nothing but stays subscribed */
	EVENT_YIELDED,		/* such a worker leaves the queue to others */
	EVENT_UNDELAYED,	/* a native retry has come back too soon */
	EVENT_COPY_FAILED,
	EVENT_NONE
};

struct disposition_facts {
	enum disposition_event event;

	/* Of the last job. */
	enum exit_action action;
	unsigned	 attempt, postponements;
	int64_t		 requested_ms;	/* the delay that it asked for; 0: none */
	bool		 excused;	/* the breaker blames an outage */
	bool		 last_allowed;	/* by --count or --max-jobs, when it failed */
	bool		 beyond_limit;	/* it started after --max-jobs, because its batch had failed */

	/* Of the message. */
	bool		 keyed;		/* later ones wait for its --order-by key */
	bool		 kept;		/* it can run again without a redelivery */
	bool		 redelivered;
	bool		 worn, counted, timed_out;	/* see struct task */
	int64_t		 held_ms;	/* since its delivery */
	int64_t		 remaining_ms;	/* of its delay */
	bool		 unsaved;	/* it has used an attempt that its headers do not show */
	unsigned	 backoffs, excuses;

	/* Of its queue. */
	bool		 has_attempts;	/* QUEUE.dead and the retry queues can be used */
	enum probe_answer dead_route;	/* its own dead letters go to QUEUE.dead */
	bool		 limit_stated;	/* by --delivery-limit */
	bool		 may_be_quorum;
	bool		 native_fails;	/* it does not delay a rejected message, or would drop this one */

	/* Of the worker. */
	bool		 at_limit;	/* of --count, --max-jobs or time: no message gets another attempt here */
	int64_t		 max_wait_ms;	/* the longest delay that it then waits out */
	bool		 attempts_given;	/* or --delays */
	bool		 stopping, breaker_open;
	bool		 unhealthy;	/* the health check fails, or did while the job ran */
	bool		 cannot_publish, cannot_replace;	/* see struct unsettled_errors */
};

struct disposition {
	enum {
		DO_NOTHING,
		DO_SPLIT,	/* run each message of the batch alone */
		DO_RETRY,	/* in this worker, after the delay */
		DO_DEFER,	/* likewise, in place of a requeue that is safe only at the stop */
		DO_BACK_OFF,	/* EVENT_REQUEUE follows after the delay */
		DO_PROBE,	/* EVENT_REQUEUE follows once `dead_route' is answered */
		DO_COPY,	/* after a delay, EVENT_DUE decides again */
		DO_SETTLE
	} action;
	enum task_fate	 fate;		/* of DO_SETTLE */
	int64_t		 target;	/* of DO_COPY: a retry queue's delay, POLICY_DEAD or POLICY_NO_DELAY */
	int64_t		 delay_ms;
	enum { USES_NOTHING, USES_ATTEMPT, USES_POSTPONEMENT, USES_BACKOFF, USES_EXCUSE } uses;
	bool		 evades_limit;	/* although a policy may give the queue a dead-letter exchange */
	bool		 optional;	/* of DO_COPY: a requeue will do if it is not confirmed in time */
};

struct disposition disposition_decide(const struct disposition_facts *facts);

#endif
