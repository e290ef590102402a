/* SPDX-License-Identifier: MIT */
/* until - counts the queues of an idle worker, gathers the facts for control/finish.h, and applies its decision */
#ifndef WORKER_UNTIL_H
#define WORKER_UNTIL_H

#include "worker/worker.h"

int64_t	until_deadline(const struct worker *w);	/* -1: none */
bool	until_awaits_only_publisher(const struct worker *w);	/* all known jobs are done */
void	until_run(struct worker *w, int64_t now);
void	until_answered(struct worker *w, const struct rmq_event *e);	/* for every answer */
void	until_lost(struct worker *w, const struct rmq_event *e);	/* for RMQ_LOST, before tags are voided */

#endif
