/* SPDX-License-Identifier: MIT */
/*
 * guard - ends the process groups of running jobs when this process is killed
 *
 * A child process waits for the end of a pipe that only we hold.  It then sends SIGTERM to each group in a table of
 * shared memory, and SIGKILL to those that last another second.  A job is in the table from before its exec until it
 * is reaped, so a daemon that a finished job left behind survives.  Without guard_start() the other functions do
 * nothing.
 */
#ifndef PROCESS_GUARD_H
#define PROCESS_GUARD_H

#include <sys/types.h>

#include <stddef.h>

bool	guard_start(size_t max_jobs);	/* forks the guard process; on failure, returns false and sets errno */
void	guard_stop(void);		/* ends the guard process without signalling any job */
/* Registers the calling child, which must already lead its process group.  Safe after vfork(). */
void	guard_enter(void);
void	guard_reaped(pid_t pid);	/* call for each reaped child, to unregister it */

#endif
