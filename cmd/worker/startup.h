/* SPDX-License-Identifier: MIT */
/*
 * startup - with --keep-trying, keeps a command that cannot start from using up delivery limits
 *
 * A supervisor restarts such a worker after 126 and 127, and each start would take messages and requeue them.
 */
#ifndef WORKER_STARTUP_H
#define WORKER_STARTUP_H

#include "worker/worker.h"

void	startup_await_command(struct worker *w);	/* before connecting; exits at a signal or a time limit */
int	startup_status(const struct worker *w, int status);	/* the exit status: 78 if a restart would do harm */

#endif
