/* SPDX-License-Identifier: MIT */
/*
 * completion - takes a task from the end of its job to the end of its attempt
 *
 * In between, the task is in TASK_WRITING, and keeps its slot and its --order-by key.  It waits there until blame.h
 * has decided, and its output has been printed.
 */
#ifndef WORKER_COMPLETION_H
#define WORKER_COMPLETION_H

#include "worker/worker.h"

void	completion_run(struct worker *w, int64_t now);	/* call in each loop iteration, after runner_run() */

#endif
