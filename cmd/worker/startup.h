/* SPDX-License-Identifier: MIT */
/*
 * startup - with --keep-trying, keeps a command that cannot start from using up delivery limits
 *
 * A supervisor restarts a worker that exits with 126 or 127, and each start would take messages and requeue them.
 */
#ifndef WORKER_STARTUP_H
#define WORKER_STARTUP_H

#include "worker/worker.h"

/* Waits, before connecting, until the command can be executed.  Exits at a signal or a time limit. */
void	startup_await_command(struct worker *w);
/* Returns `status', or 78 if restarting the worker would use up a delivery limit. */
int	startup_status(const struct worker *w, int status);

#endif
