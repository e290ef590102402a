/* SPDX-License-Identifier: MIT */
/* dispatch - turns deliveries into tasks, starts them when a slot is free, and passes results to worker/outcome */
#ifndef DISPATCH_H
#define DISPATCH_H

#include "worker/worker.h"

void	dispatch_delivery(struct worker *w, const struct rmq_delivery *d);
void	dispatch_run(struct worker *w, int64_t now);	/* call in each loop iteration */
/* Takes back the requests that resident handlers were sent in advance, if no job may start now. */
void	dispatch_recall(struct worker *w);
int64_t	dispatch_deadline(const struct worker *w);	/* when dispatch_run() is next due; -1: never */

#endif
