/* SPDX-License-Identifier: MIT */
/* until_empty - requests the shutdown when settle/empty.h finds all queues empty */
#ifndef WORKER_UNTIL_EMPTY_H
#define WORKER_UNTIL_EMPTY_H

#include "worker/worker.h"

int64_t	until_empty_deadline(const struct worker *w);	/* -1: none */
void	until_empty_run(struct worker *w, int64_t now);
void	until_empty_answered(struct worker *w, const struct rmq_event *e);

#endif
