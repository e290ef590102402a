/* SPDX-License-Identifier: MIT */
/*
 * command - one that we run: what is to publish, from when the binding stands on
 */
#ifndef EXPECT_COMMAND_H
#define EXPECT_COMMAND_H

#include <sys/types.h>

#include "expect/result.h"
#include "process/job.h"

/* All zero is none. */
struct command {
	char	**argv, **env;	/* each ended by NULL */
	pid_t	 pid;		/* 0: it does not run */
	int	 status;	/* of its end, as waitpid() has it */
};

/* Before the URL in our environment is hidden: the command gets all of it as it was. */
void	command_prepare(struct command *, char **argv);
void	command_start(struct command *, int output, struct result *);	/* if there is one; -1: to our own output */
void	command_reap(struct command *);		/* if it has ended */
void	command_end(struct command *);		/* what still runs of it, and waits for that */
void	command_free(struct command *);

#endif
