/* SPDX-License-Identifier: MIT */
/* backlog - samples the work queues while the worker is busy, for its progress line and to learn whether it is alone */
#ifndef WORKER_BACKLOG_H
#define WORKER_BACKLOG_H

#include "worker/worker.h"

int64_t	backlog_deadline(const struct worker *w);	/* -1: none */
void	backlog_run(struct worker *w, int64_t now);
void	backlog_answered(struct worker *w, const struct rmq_event *e);	/* for every answer */
void	backlog_check_alone(struct worker *w, unsigned queue);	/* before its missing messages are counted */
int64_t	backlog_retries(const struct worker *w);	/* that --until-done awaits from the broker */
int64_t	backlog_left(const struct worker *w);	/* jobs before the worker ends; -1: unknown, or it has no such end */

#endif
