/* SPDX-License-Identifier: MIT */
/*
 * shutdown - decides the stages of a worker's end, their deadlines, and its exit status
 *
 * Any module may request the shutdown.  worker/stop.c reports the facts and carries out each stage.  A stage ends
 * early at a repeated signal or at its deadline, which leaves the result in doubt.
 */
#ifndef SHUTDOWN_H
#define SHUTDOWN_H

#include "worker/control/counters.h"
#include "worker/control/finish.h"

enum shutdown_reason {
	SHUTDOWN_FINISHED,	/* --count or --max-jobs; or --until-done, with jobs that it cannot do */
	SHUTDOWN_DRAINED,	/* --until-empty or --until-done has found nothing left */
	SHUTDOWN_TIME_LIMIT,
	SHUTDOWN_FLEET,
	SHUTDOWN_SIGNAL,	/* the code is the signal */
	SHUTDOWN_ERROR,		/* the code is the exit status; the first error counts */
	SHUTDOWN_IN_DOUBT,	/* overrides errors */
	SHUTDOWN_BROKEN_PIPE	/* overrides all other reasons */
};

enum shutdown_stage {
	STAGE_RUNNING,
	STAGE_DRAINING,		/* running jobs may finish */
	STAGE_TERMINATING,	/* they have been sent SIGTERM */
	STAGE_KILLING,		/* they have been sent SIGKILL */
	STAGE_RELEASING,	/* no task is left; the last deliveries are being requeued */
	STAGE_CLOSING,
	STAGE_FLUSHING,		/* other sessions and standard error */
	STAGE_EXITED
};

/* Read-only outside shutdown.c, once grace_ms is set. */
struct shutdown {
	int64_t		 grace_ms;
	enum shutdown_stage stage;
	int64_t		 deadline;	/* of every stage but the first */
	unsigned	 reasons;	/* a bit for each */
	int		 status, signal;
	unsigned	 signals, signals_obeyed;	/* after the first */
};

struct shutdown_facts {
	int64_t		 now;
	int64_t		 busy_until;	/* postpones the deadline while retries or deliveries are pending */
	bool		 idle, released, closed, flushed;
};

enum shutdown_step { STEP_NONE, STEP_COMPLETED, STEP_INTERRUPTED, STEP_TIMED_OUT };

struct shutdown_summary {
	const struct counters *counters;
	enum finish_mode until;
	bool		 gave_up;	/* on a job, which will not be retried */
	bool		 unreachable;	/* the worker could never subscribe */
	bool		 not_copied;	/* a message was requeued without the copy that it needed */
	bool		 recounted;	/* a message may have counted twice towards --count */
};

struct shutdown_verdict {
	int		 status;
	int		 signal;	/* by which the process must die instead; 0: none */
	enum {
		VERDICT_OK, VERDICT_REPORTED, VERDICT_UNREACHABLE, VERDICT_RECOUNTED, VERDICT_FEWER, VERDICT_UNFINISHED
	} cause;
};

void	shutdown_request(struct shutdown *s, enum shutdown_reason reason, int code);
/* Advances by one stage at most, and returns how the previous one ended. */
enum shutdown_step shutdown_advance(struct shutdown *s, const struct shutdown_facts *facts);
struct shutdown_verdict shutdown_verdict(const struct shutdown *s, const struct shutdown_summary *summary);
bool	shutdown_has(const struct shutdown *s, enum shutdown_reason reason);
bool	shutdown_is_urgent(const struct shutdown *s);	/* it has a reason other than a limit or an empty queue */

static inline bool
shutdown_requested(const struct shutdown *s)
{
	return s->reasons != 0;
}

#endif
