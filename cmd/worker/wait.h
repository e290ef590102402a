/* SPDX-License-Identifier: MIT */
/* wait - polls the worker's sessions, its runner, and the output of commands */
#ifndef WORKER_WAIT_H
#define WORKER_WAIT_H

#include "worker/worker.h"

void	wait_for_more(struct worker *w);	/* blocks between two iterations of the main loop */
void	wait_for_handlers(struct worker *w);	/* waits for resident handlers to exit, after the main loop */

#endif
