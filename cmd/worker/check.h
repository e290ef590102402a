/* SPDX-License-Identifier: MIT */
/* check - runs the command of --health-check when worker/control/health.h asks for it, and reports each change */
#ifndef WORKER_CHECK_H
#define WORKER_CHECK_H

#include "worker/worker.h"

/* Call in each loop iteration, before dispatch_run(). */
void	check_run(struct worker *w, int64_t now);
int64_t	check_deadline(const struct worker *w);		/* when check_run() is next due; -1: never */
void	check_close(struct worker *w);

#endif
