/* SPDX-License-Identifier: MIT */
/* wait - polls the worker's sessions, its runner, and the output of commands */
#ifndef WORKER_WAIT_H
#define WORKER_WAIT_H

#include "worker/worker.h"

void	wait_for_more(struct worker *w);	/* blocks between two iterations of the main loop */
/* After the main loop, waits for resident handlers to exit, and for their output.  A signal cuts the wait short. */
void	wait_for_handlers(struct worker *w);

#endif
