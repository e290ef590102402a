/* SPDX-License-Identifier: MIT */
/*
 * shutdown - decides the stages of a worker's end, their deadlines, and its exit status
 *
 * Any module may request the shutdown.  worker/stop.c reports the facts and carries out each stage.  A stage ends
 * early at a repeated signal or at its deadline, which leaves the result in doubt.
 */
#ifndef SHUTDOWN_H
#define SHUTDOWN_H

#include "loop/interrupt.h"
#include "worker/control/counters.h"
#include "worker/control/finish.h"

enum shutdown_reason {
	SHUTDOWN_FINISHED,	/* --count or --max-jobs is reached, or --until-done leaves jobs undone */
	SHUTDOWN_DRAINED,	/* --until-empty or --until-done has found nothing left */
	SHUTDOWN_TIME_LIMIT,
	SHUTDOWN_FLEET,
	SHUTDOWN_SIGNAL,	/* shutdown_request()'s `code' is the signal number */
	SHUTDOWN_ERROR,		/* `code' is the exit status; the first error wins */
	SHUTDOWN_IN_DOUBT,	/* the outcome of a message is unknown; exit status 75 overrides errors */
	SHUTDOWN_BROKEN_PIPE	/* the output's reader has gone; overrides all other reasons */
};

enum shutdown_stage {
	STAGE_RUNNING,
	STAGE_DRAINING,		/* running jobs may finish */
	STAGE_TERMINATING,	/* the jobs have been sent SIGTERM */
	STAGE_KILLING,		/* the jobs have been sent SIGKILL */
	STAGE_RELEASING,	/* no task is left; the last deliveries are being requeued */
	STAGE_CLOSING,
	STAGE_FLUSHING,		/* the other connections are closing, and output is being written */
	STAGE_EXITED
};

/* Other files only read this, apart from setting grace_ms at the start. */
struct shutdown {
	int64_t		 grace_ms;
	enum shutdown_stage stage;
	int64_t		 deadline;	/* when the current stage is cut short; unset in STAGE_RUNNING */
	unsigned	 reasons;	/* a bit for each shutdown_reason that was requested */
	int		 status;
	struct interrupt interrupt;
	int		 signal;	/* the first one, unless `fleet drain' came before it */
	unsigned	 repeats_obeyed;	/* repeated signals that have ended a stage */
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
	bool		 gave_up;	/* some job has failed for good, in this run or before it */
	bool		 unreachable;	/* the worker could never subscribe */
	bool		 not_copied;	/* a message near its delivery limit was requeued, because its copy failed */
	bool		 recounted;	/* a message may have counted twice towards --count */
};

struct shutdown_verdict {
	int		 status;
	int		 signal;	/* the process must die by this signal instead of exiting; 0: none */
	enum {
		VERDICT_OK, VERDICT_REPORTED, VERDICT_UNREACHABLE, VERDICT_RECOUNTED, VERDICT_FEWER, VERDICT_UNFINISHED
	} cause;
};

void	shutdown_request(struct shutdown *s, enum shutdown_reason reason, int code);
/* Advances by one stage at most, and returns how the previous one ended. */
enum shutdown_step shutdown_advance(struct shutdown *s, const struct shutdown_facts *facts);
struct shutdown_verdict shutdown_verdict(const struct shutdown *s, const struct shutdown_summary *summary);
bool	shutdown_has(const struct shutdown *s, enum shutdown_reason reason);
/* True if the reason is a signal, an error or the fleet, and not just a limit or an empty queue. */
bool	shutdown_is_urgent(const struct shutdown *s);

static inline bool
shutdown_requested(const struct shutdown *s)
{
	return s->reasons != 0;
}

#endif
