/* SPDX-License-Identifier: MIT */
/* capture - run one command and collect its output, without blocking and without SIGCHLD */
#ifndef PROCESS_CAPTURE_H
#define PROCESS_CAPTURE_H

#include <sys/queue.h>

#include <rmq.h>

#include "process/job.h"

enum { CAPTURE_MAX_MIB = 128, CAPTURE_TAIL = 4096 };

struct capture_options {
	int64_t		 timeout_ms;	/* 0: none */
	bool		 with_errors;	/* collect standard error too */
	bool		 tail_only;	/* keep only the last CAPTURE_TAIL bytes */
	size_t		 head;		/* unless 0: keep only so many first bytes, in a buffer that never moves */
};

/* All zero is idle.  It can be reused; its owner frees the output. */
struct capture {
	LIST_ENTRY(capture) link;	/* while running */
	struct capture_options options;
	pid_t		 pid;		/* 0: not running */
	int		 fd;		/* while running; -1 after the end of the output */
	int64_t		 started_at, active_at;
	bool		 reaped;
	int		 status;	/* of waitpid() */
	struct rmq_buffer output;
};

enum capture_state { CAPTURE_RUNNING, CAPTURE_EXITED, CAPTURE_TIMED_OUT, CAPTURE_TOO_LARGE };

/* The job's output and errors are ignored. */
bool	capture_start(struct capture *capture, struct job job, struct capture_options options, struct job_error *error);
/* For a running command.  In any state but CAPTURE_RUNNING it has been reaped. */
enum capture_state capture_poll(struct capture *capture);
int64_t	capture_deadline(const struct capture *capture);	/* for the next capture_poll() */
void	capture_kill(struct capture *capture);			/* with its process group, if it is running */
void	capture_reaped(pid_t pid, int status);			/* to be called for what job_ended() returns */

#endif
