/* SPDX-License-Identifier: MIT */
/*
 * outcome - disposes of tasks
 *
 *	attempt.h	from the result of a job to an ack, a reply or a failure
 *	failure.h	from a failure to what disposition.h decides
 *	transfer.h	the copy in a retry or dead-letter queue, until it is confirmed
 *	reply.h		the reply, until it is confirmed
 *
 * A task holds its --order-by key until outcome_dispose() removes it.  A requeue is only marked there, and is sent when
 * worker/control/admission.h allows it, so that a cancel can go first.
 */
#ifndef WORKER_OUTCOME_H
#define WORKER_OUTCOME_H

#include "settle/empty.h"
#include "worker/control/admission.h"
#include "worker/control/health.h"
#include "worker/control/shutdown.h"
#include "worker/outcome/breaker.h"
#include "worker/outcome/finished.h"
#include "worker/outcome/once.h"
#include "worker/outcome/recount.h"
#include "worker/outcome/unanswered.h"
#include "worker/retry/copies.h"
#include "worker/retry/handover.h"
#include "worker/runner/runner.h"
#include "worker/schedule/schedule.h"

struct outcomes {
	/* Borrowed from the worker. */
	struct rmq	*mq;
	struct unsettled *unsettled;
	struct schedule	*schedule;
	struct counters	*counters;
	struct shutdown	*shutdown;
	struct empty	*empty;
	const struct runner *runner;

	struct policy	 policy;
	struct breaker	 breaker;
	struct health	 health;
	struct handover	 handover;
	struct finished	 finished;
	struct once	 once;
	struct recount	 recount;
	struct unanswered unanswered;
	struct joblog	 log;
	struct outbox	*replies;
	size_t		 crash_suspects;	/* native messages that may still be dead-lettered without a run */
	unsigned	 unsuccessful;	/* runs in a row */
	char		 last_error[TAIL_LINE + 100];	/* of a job or the health check; not escaped */
	int64_t		 last_error_at;	/* 0: there is none */
	bool		 warned_key, warned_once, warned_full, warned_missing, warned_caller;
};

/* The caller must not use the task afterwards.  A requeue includes the rest of its batch. */
void	outcome_dispose(struct outcomes *o, struct task *t, enum task_fate fate);
void	outcome_succeeded(struct outcomes *o, struct task *t);	/* with --once, the ack waits for the next sync */
void	outcome_sync_once(struct outcomes *o);
void	outcome_log(struct outcomes *o, struct task *t, const char *outcome);	/* at most once for each attempt */
void	outcome_note_error(struct outcomes *o, const char *how, struct rmq_bytes output);	/* with its last line */

void	outcome_send_requeues(struct outcomes *o, enum admission_requeue level);
void	outcome_lost(struct outcomes *o);	/* all delivery tags are void */

#endif
