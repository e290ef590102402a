/* SPDX-License-Identifier: MIT */
/* backlog - counts the work queues while the worker is busy, for its progress line and to detect other consumers */
#ifndef WORKER_BACKLOG_H
#define WORKER_BACKLOG_H

#include "worker/worker.h"

int64_t	backlog_deadline(const struct worker *w);	/* when backlog_run() is next due; -1: never */
void	backlog_run(struct worker *w, int64_t now);
void	backlog_answered(struct worker *w, const struct rmq_event *e);	/* call for each RMQ_ANSWERED */
/* Checks that the worker is the queue's only consumer, before messages that have not returned count as missing. */
void	backlog_check_alone(struct worker *w, unsigned queue);
int64_t	backlog_retries(const struct worker *w);	/* retries that --until-done still awaits from the broker */
/* Returns the number of jobs left before the worker ends; -1 if that is unknown, or it runs without end. */
int64_t	backlog_left(const struct worker *w);

#endif
