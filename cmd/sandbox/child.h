/* SPDX-License-Identifier: MIT */
/*
 * child - runs the sandbox's command as if it had been started directly, and survives the signals that end it
 *
 * Unlike a worker's job, the command keeps our process group, terminal and descriptors, so that shells and debuggers
 * work.
 */
#ifndef CHILD_H
#define CHILD_H

/* From now on SIGHUP, SIGINT, SIGQUIT and SIGTERM do not end this process, but go to the command. */
void	child_catch_signals(void);

/* Runs the command, and returns its exit status as a shell would.  If a signal came first, it is not started. */
int	child_run(char *const argv[], char **env);

/*
 * If a signal ended the command or prevented its start, kills this process with the same signal, so that a calling
 * shell stops too.  Call it after the cleanup.
 */
void	child_repeat_signal(void);

#endif
