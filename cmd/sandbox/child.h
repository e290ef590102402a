/* SPDX-License-Identifier: MIT */
/*
 * child - runs the command as if it had been started directly, and outlives the signals that end it
 *
 * Unlike a job, it keeps our process group, terminal and descriptors, so that shells and debuggers work.
 */
#ifndef CHILD_H
#define CHILD_H

/* From now on SIGHUP, SIGINT, SIGQUIT and SIGTERM do not end this process, but go to the command. */
void	child_catch_signals(void);

/* Returns the exit status as a shell has it.  After a signal, the command is not started. */
int	child_run(char *const argv[], char **env);

/* After the cleanup: if a signal ended or prevented the command, ends this process by it, so that a shell stops too. */
void	child_repeat_signal(void);

#endif
