/* SPDX-License-Identifier: MIT */
/*
 * blame - keeps an output that is gone from being blamed on messages
 *
 * A job cannot write to a closed terminal, or to a pipe or socket without a reader, and its status does not show
 * whether that is why it has failed.  So if it has inherited such an output, its failure uses no attempt.  The worker
 * then stops, because every later job could fail alike.
 */
#ifndef WORKER_BLAME_H
#define WORKER_BLAME_H

#include "worker/worker.h"

/* Call for a job that has ended.  If it returns true, the worker is stopping, and the task must be requeued. */
bool	blame_output(struct worker *w, const struct task *t);

#endif
