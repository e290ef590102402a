/* SPDX-License-Identifier: MIT */
/*
 * handler - one resident process and the requests that it was sent
 *
 * It answers in order, so the oldest unanswered request is the current one.  Only that one can fail with the process,
 * and only if the process has begun to read it; the others are returned with RESULT_NONE.
 *
 *	handler.c	start, termination, restart
 *	dialog.c	requests and answers
 */
#ifndef HANDLER_H
#define HANDLER_H

#include "worker/runner/backend.h"
#include "worker/runner/depth.h"
#include "worker/runner/duplex.h"

/* The comments say what happens at the deadline. */
enum handler_state {
	HANDLER_DOWN,		/* no process; it is started */
	HANDLER_UP,		/* takes requests; no deadline */
	HANDLER_CLOSING,	/* gets end of file and should exit; SIGTERM */
	HANDLER_EXITING,	/* closed descriptor 3, usually because it is exiting; SIGTERM */
	HANDLER_TERMINATING	/* was signalled, and its answers no longer count; SIGKILL */
};

/* What the handlers of a runner share. */
struct handler_pool {
	struct runner	 runner;
	uint64_t	 last_id;
	bool		 has_started;	/* some handler has read a request */
	bool		 hint_needless;	/* some handler has answered, or the hint was given */
	bool		 stopping;
};

struct handler {
	struct handler_pool	*pool;
	enum handler_state	 state;
	int64_t			 deadline;	/* -1: none */
	int64_t			 backoff_ms;	/* before the last restart; 0 after an answer */
	unsigned		 failed_starts;	/* in a row */

	pid_t			 pid;
	int64_t			 started;
	struct duplex		 duplex;
	struct command_pipe	*errors;
	bool			 has_read;	/* it is known to have finished starting */
	int64_t			 answered;

	struct runner_job	*current;	/* NULL: it is idle */
	struct runner_jobs	 ahead;		/* sent behind the current one */
	size_t			 in_flight;	/* all of these */
	struct depth		 depth;
	bool			 recalled;	/* since the last request was sent */
	bool			 readable;	/* there may be answers */
};

void	handler_init(struct handler *h, struct handler_pool *pool);
void	handler_free(struct handler *h);
void	handler_run(struct handler *h, int64_t now);		/* reads answers and serves timers */
int64_t	handler_ready_at(const struct handler *h);	/* see runner_ready_at() */
int64_t	handler_deadline(const struct handler *h);
void	handler_stop(struct handler *h);			/* a clean end */
void	handler_timed_out(struct handler *h);			/* its current request */
void	handler_terminate(struct handler *h, enum result_reason reason, int sig, int64_t kill_after_ms);
void	handler_exited(struct handler *h, int wait_status);

bool	dialog_has_room(const struct handler *h, int64_t now);
void	dialog_send(struct handler *h, const struct runner_request *request);
/* Ends a job for each answer that duplex_read() brought.  False: the protocol was broken, as `complaint' says. */
bool	dialog_receive(struct handler *h, char *complaint, size_t size);
void	dialog_recall(struct handler *h);	/* returns what was sent ahead and is still unread */
void	dialog_abort(struct handler *h, struct result result);	/* ends the current job, returns all others */

#endif
