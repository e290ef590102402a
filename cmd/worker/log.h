/* SPDX-License-Identifier: MIT */
/* log - collects an attempt's record for --joblog, which outcome_log() writes */
#ifndef WORKER_LOG_H
#define WORKER_LOG_H

#include "worker/worker.h"

void	log_open(struct worker *w);	/* exits on failure */
void	log_close(struct worker *w);
bool	log_begin(struct task *t, const struct runner_request *request);	/* false: no memory */
void	log_ended(struct task *t, const struct runner_job *job);

#endif
