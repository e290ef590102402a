/* SPDX-License-Identifier: MIT */
/*
 * handler - one resident process and the requests that it was sent
 *
 * A handler answers in order, so the oldest unanswered request is the current one.  Only that one can fail with the
 * process, and only if the process has begun to read it; the others are returned with RESULT_NONE.
 *
 *	handler.c	start, termination, restart
 *	dialog.c	requests and answers
 */
#ifndef HANDLER_H
#define HANDLER_H

#include "worker/runner/backend.h"
#include "worker/runner/depth.h"
#include "worker/runner/duplex.h"

/* The state of a handler's process.  Most states end at the handler's `deadline'. */
enum handler_state {
	HANDLER_DOWN,		/* there is no process; one is started at the deadline */
	HANDLER_UP,		/* the process takes requests, and has no deadline */
	HANDLER_CLOSING,	/* its input ends, so it should exit; it gets SIGTERM at the deadline */
	HANDLER_EXITING,	/* it has closed descriptor 3, probably to exit; it gets SIGTERM at the deadline */
	HANDLER_TERMINATING	/* it was signalled, and its answers are ignored; it gets SIGKILL at the deadline */
};

/* What the handlers of a runner share. */
struct handler_pool {
	struct runner	 runner;
	uint64_t	 last_id;
	bool		 has_started;	/* some handler has read a request */
	bool		 suppress_hint;	/* the hint on how to answer was printed, or some handler has answered */
	bool		 stopping;
};

struct handler {
	struct handler_pool	*pool;
	enum handler_state	 state;
	int64_t			 deadline;	/* when the current state times out; -1: never */
	int64_t			 backoff_ms;	/* the delay before the last restart; reset to 0 by an answer */
	unsigned		 failed_starts;	/* consecutive processes that ended before reading a request */

	pid_t			 pid;
	int64_t			 started;
	struct duplex		 duplex;
	struct command_pipe	*output, *errors;	/* `output' is NULL if the process has the worker's own */
	bool			 has_read;	/* the process has read input, so it has finished starting */
	int64_t			 answered;

	struct runner_job	*current;	/* the oldest unanswered request; NULL: the handler is idle */
	struct runner_jobs	 ahead;		/* requests that were sent after the current one */
	size_t			 in_flight;	/* unanswered requests, including the current one */
	struct depth		 depth;
	bool			 recalled;	/* unread requests have been taken back since the last one was sent */
	bool			 readable;	/* the answer pipe may have data */
};

void	handler_init(struct handler *h, struct handler_pool *pool);
void	handler_free(struct handler *h);
void	handler_run(struct handler *h, int64_t now);		/* reads answers and serves timers */
int64_t	handler_ready_at(const struct handler *h);	/* when the process counts as started; -1: it is not up */
int64_t	handler_deadline(const struct handler *h);
void	handler_stop(struct handler *h);			/* lets the process exit by ending its input */
void	handler_timed_out(struct handler *h);	/* terminates the process, as its request has timed out */
void	handler_terminate(struct handler *h, enum result_reason reason, int sig, int64_t kill_after_ms);
void	handler_exited(struct handler *h, int wait_status);

bool	dialog_has_room(const struct handler *h, int64_t now);
void	dialog_send(struct handler *h, const struct runner_request *request);
/* Ends a job for each answer that duplex_read() brought.  Returns false, and fills in `complaint', at a bad answer. */
bool	dialog_receive(struct handler *h, char *complaint, size_t size);
void	dialog_recall(struct handler *h);	/* takes back the requests after the current one that are unread */
/* Ends the current job with `result', and hands back all other requests as not begun. */
void	dialog_abort(struct handler *h, struct result result);

#endif
