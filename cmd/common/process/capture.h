/* SPDX-License-Identifier: MIT */
/* capture - run one command and collect its output, without blocking and without SIGCHLD */
#ifndef PROCESS_CAPTURE_H
#define PROCESS_CAPTURE_H

#include <sys/queue.h>

#include <rmq.h>

#include "process/job.h"

enum { CAPTURE_MAX_MIB = 128, CAPTURE_TAIL = 4096 };

struct capture_options {
	int64_t		 timeout_ms;	/* the command's time limit; 0: none */
	bool		 with_errors;	/* collect standard error too */
	bool		 errors_apart;	/* instead, keep its last CAPTURE_TAIL bytes in "errors" */
	bool		 tail_only;	/* keep only the last CAPTURE_TAIL bytes */
	size_t		 head;		/* if not 0: keep only this many leading bytes, in a buffer that never moves */
};

/* A command and its collected output.  Zero it before the first use; it can be reused.  The owner frees the buffers. */
struct capture {
	LIST_ENTRY(capture) link;	/* in the list of running commands */
	struct capture_options options;
	pid_t		 pid;		/* the command's process; 0 if none is running */
	int		 fd;		/* the pipe from the command's output; -1 after its end */
	int		 errors_fd;	/* the same for errors_apart; it needs no polling */
	int64_t		 started_at, active_at;
	bool		 reaped;
	int		 status;	/* the wait status from waitpid() */
	struct rmq_buffer output, errors;
};

enum capture_state { CAPTURE_RUNNING, CAPTURE_EXITED, CAPTURE_TIMED_OUT, CAPTURE_TOO_LARGE };

/* Starts the command. job.output and job.errors are replaced with the capture's own descriptors. */
bool	capture_start(struct capture *capture, struct job job, struct capture_options options, struct job_error *error);
/* Reads output and checks for the command's end.  Unless it returns CAPTURE_RUNNING, the command has ended. */
enum capture_state capture_poll(struct capture *capture);
int64_t	capture_deadline(const struct capture *capture);	/* when capture_poll() is next due */
void	capture_kill(struct capture *capture);			/* kills a running command and its process group */
void	capture_reaped(pid_t pid, int status);			/* call for each child that job_ended() has reaped */

#endif
