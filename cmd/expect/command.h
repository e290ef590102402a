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
struct tested_command {
	char	**argv, **env;	/* each ended by NULL */
	pid_t	 pid;		/* 0: it does not run */
	int	 status;	/* of its end, as waitpid() has it */
};

/* Before the URL in our environment is hidden: the command gets all of it as it was. */
void	command_prepare(struct tested_command *, char **argv);
/* Starts the command, if there is one.  An `output' of -1 is our own. */
void	command_start(struct tested_command *, int output, struct test_result *);
void	command_reap(struct tested_command *);		/* if it has ended */
void	command_end(struct tested_command *);		/* what still runs of it, and waits for that */
void	command_free(struct tested_command *);

#endif
