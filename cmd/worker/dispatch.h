/* SPDX-License-Identifier: MIT */
/* dispatch - turns deliveries into tasks, starts them when a slot is free, and passes results to worker/outcome */
#ifndef DISPATCH_H
#define DISPATCH_H

#include "worker/worker.h"

void	dispatch_delivery(struct worker *w, const struct rmq_delivery *d);
void	dispatch_run(struct worker *w, int64_t now);	/* at every turn */
void	dispatch_recall(struct worker *w);	/* takes back requests that were sent ahead, if no job may start */
int64_t	dispatch_deadline(const struct worker *w);	/* -1: none */

#endif
