/* SPDX-License-Identifier: MIT */
/*
 * Where the standard output of a command goes.
 *
 *	OUTPUT_OURS	it is the worker's own, and nothing passes through here
 *	OUTPUT_LINES	a pipe, passed on to ours line by line, with tags
 *	OUTPUT_PIECE	a file, written to ours in one piece when the command has ended
 *
 * What passes through here is written, and read if ours is a pipe, before its message is settled: a task
 * whose command has ended is TASK_WRITING until then.  If our standard output
 * cannot be written, the message goes back and the worker ends.
 *
 * An output that is published, as a reply or by --forward, is a file whatever
 * the options say.  When the command has ended, `output.file' has all that it
 * wrote to its standard output; see worker/job/output_file.h.  The file is
 * closed with the task, or sooner by task_release_output().
 */
#ifndef WORK_OUTPUT_H
#define WORK_OUTPUT_H

#include <poll.h>
#include <stdbool.h>

#include <rmq.h>

#include "tool/opt.h"

struct runner_request;
struct task;
struct worker;

enum { JOBLOG_PARALLEL, JOBLOG_JSON };

struct work_output_options {
	const char	*tag;		/* the option that asks for tags: "tag" or "tagstring"; NULL: none */
	const char	*tagstring;	/* NULL: none */
	bool		 collect;
	const char	*joblog;	/* NULL: none */
	int		 joblog_format;
};
extern struct work_output_options work_output_options;
extern const struct opt opt_work_output[];

void	results_begin(struct worker *);
void	results_end(struct worker *);

/* What its next command writes to, output and errors, to be closed by the caller; -1: ours.  False: see errno. */
bool	results_open(struct worker *, struct task *, struct runner_request *);
/* Its command has ended: is all that it wrote where it has to be?  Else its task has to wait. */
bool	results_ended(struct worker *, struct task *);
bool	results_lost(const struct worker *, const struct task *);	/* it will never be there */

/* For the loop: writes what can be written, and then those whose output is there, one after the other. */
void	results_settle(struct worker *);
bool	results_has_no_reader(int fd);		/* true for a pipe or socket whose reader has exited */
void	results_check_deleted(struct worker *w);	/* standard output; warns once */
struct task *results_written(const struct worker *);	/* to be settled; NULL: none */
void	results_chat(struct worker *, const char *line);
/* Then what to wait for, so many places of an array, and what came of that. */
enum { RESULTS_FDS = 2 };
int64_t	results_poll(const struct worker *, struct pollfd *);	/* returns a deadline, or -1 */
void	results_io(struct worker *, const struct pollfd *);
bool	results_choked(const struct worker *);		/* by who reads our standard error, and pauses */
bool	results_pending(const struct worker *);		/* what commands said as errors is not written yet */

#endif
