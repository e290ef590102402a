/* SPDX-License-Identifier: MIT */
/* until - counts the queues of an idle worker, gathers the facts for control/finish.h, and applies its decision */
#ifndef WORKER_UNTIL_H
#define WORKER_UNTIL_H

#include "worker/worker.h"

bool	until_input_is_readable(void);	/* false after nohup, which opens standard input for writing */
void	until_read_input(struct worker *w);	/* call when standard input is readable while `input_open' is set */
int64_t	until_deadline(const struct worker *w);	/* when the queues are next to be counted; -1: never */
/* True if all known jobs are done, and the worker only waits in case a publisher sends more. */
bool	until_awaits_only_publisher(const struct worker *w);
void	until_run(struct worker *w, int64_t now);
void	until_answered(struct worker *w, const struct rmq_event *e);	/* call for each RMQ_ANSWERED */
/* Call on RMQ_LOST, while the tasks still have their delivery tags. */
void	until_lost(struct worker *w, const struct rmq_event *e);

#endif
