/* SPDX-License-Identifier: MIT */
/* wait - polls the worker's sessions, its runner, and the output of commands */
#ifndef WORKER_WAIT_H
#define WORKER_WAIT_H

#include "worker/worker.h"

void	wait_for_more(struct worker *w);	/* blocks between two iterations of the main loop */
/*
 * After the main loop, waits for resident handlers to exit, and for the output that other processes may still write.  A
 * signal cuts the wait short, and does not change the exit status.
 */
void	wait_after_jobs(struct worker *w);

#endif
