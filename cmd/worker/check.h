/* SPDX-License-Identifier: MIT */
/* check - runs the command of --health-check when worker/control/health.h asks for it, and reports each change */
#ifndef WORKER_CHECK_H
#define WORKER_CHECK_H

#include "worker/worker.h"

void	check_run(struct worker *w, int64_t now);	/* at every turn, before dispatch_run() */
int64_t	check_deadline(const struct worker *w);		/* -1: none */
void	check_close(struct worker *w);

#endif
