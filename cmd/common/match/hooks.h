/* SPDX-License-Identifier: MIT */
/*
 * hooks - run --judge and --transform on deliveries without blocking
 *
 * Deliveries are queued with hooks_submit() and come out of hooks_next() in the same order, whichever command ends
 * first.  A command has the body as its standard input, and the environment of process/environ.h.  The judge selects a
 * message with status 0 and skips it with 1; the output of the transform replaces the body of a selected message, and
 * may be empty only if the body is.  Nothing is acknowledged here, and no signal is used.
 *
 *	hooks_run(hooks, mq);
 *	while (hooks_next(hooks, &result))
 *		handle(&result);
 *	deadline = loop_earlier(deadline, hooks_prepare(hooks, fds));
 *	loop_wait(&mq, 1, fds, hooks_jobs(hooks), deadline);
 *
 * All functions but hooks_submit() accept NULL for "no hooks".  Lack of memory ends the program.
 */
#ifndef MATCH_HOOKS_H
#define MATCH_HOOKS_H

#include <rmq.h>

#include "tool/opt.h"

enum { HOOKS_MAX_JOBS = 256 };

struct hooks_config {
	char		**judge, **transform;	/* argument vectors; NULL: none */
	int64_t		 timeout_ms;		/* the time limit for one command; 0 if the caller enforces its own */
	int64_t		 jobs;			/* commands that run at once; 0: one */
	bool		 capture_errors;	/* the judge's standard error is part of its output */
	bool		 errors_mean_crash;	/* instead it is kept apart, and makes status 1 a failure */
};

extern const struct opt opt_hooks[];		/* the options --judge, --transform, --jobs and --command-timeout */
extern const struct opt opt_hooks_of_move[];	/* the same, but --help shows --transform */
const struct hooks_config *hooks_options(void);	/* returns the values of the options in opt_hooks */
void	hooks_check_options(void);		/* exits if they make no sense together */
opt_set	hooks_set_command;	/* char **: the words of a command, in one allocation */

enum hooks_outcome { HOOKS_SELECTED, HOOKS_SKIPPED, HOOKS_FAILED };

/* The result for one delivery.  It is valid until the next hooks_next(), hooks_cancel() or hooks_free(). */
struct hooks_result {
	enum hooks_outcome outcome;
	struct rmq_delivery delivery;	/* the delivery as it was submitted */
	struct rmq_bytes body;		/* the output of the transform, or else the original body */
	struct rmq_bytes judge_output;	/* the last few kilobytes that --judge printed, without the final newline */
	const char	*error;		/* after HOOKS_FAILED: a one-line error message */
	/* After HOOKS_FAILED: an exit status.  EX_DATAERR blames only this message; any other must end the run. */
	int		 status;
};

struct hooks *hooks_open(const struct hooks_config *config);	/* NULL if there is no command */
void	hooks_free(struct hooks *hooks);
/* Queues a copy of the delivery.  With skip, no command runs, and it is returned in its turn as HOOKS_SKIPPED. */
void	hooks_submit(struct hooks *hooks, const struct rmq_delivery *delivery, const char *queue, bool skip);
size_t	hooks_pending(const struct hooks *hooks);	/* counts deliveries that hooks_next() has yet to return */
size_t	hooks_jobs(const struct hooks *hooks);		/* how many commands can run at once */
/* Whether to submit another delivery.  A caller that obeys this bounds the memory, and the work that a stop wastes. */
bool	hooks_have_room(const struct hooks *hooks);
void	hooks_drain(struct hooks *hooks);		/* there is no room until all pending deliveries are returned */
/* Starts and reaps commands; call it after each poll.  Calls rmq_decode_properties() on the session. */
void	hooks_run(struct hooks *hooks, struct rmq *mq);
bool	hooks_have_result(const struct hooks *hooks);
bool	hooks_next(struct hooks *hooks, struct hooks_result *result);	/* false if no result is ready */
/* Sets hooks_jobs() descriptors to poll (or to -1), and returns when to call hooks_run() at the latest (or -1). */
int64_t	hooks_prepare(const struct hooks *hooks, struct pollfd *fds);
/* Kills the running commands.  All pending deliveries then come out of hooks_next() at once, as skipped. */
void	hooks_cancel(struct hooks *hooks);

#endif
