/* SPDX-License-Identifier: MIT */
/*
 * lack - keeps a worker from starting if its failed jobs are known to have nowhere to go
 *
 * Without its retry queues or its dead-letter queue, a worker that was told to count attempts would run a failing job
 * for ever.  It exits, or with --keep-trying looks for them again.  With --dead-letter=broker, a queue without a
 * dead-letter exchange would drop the job.  Only the management API can show that, as the exchange may be a policy's.
 */
#ifndef WORKER_LACK_H
#define WORKER_LACK_H

#include "worker/worker.h"

bool	lack_prevents_start(const struct worker *w, const struct worker_queue *q);
void	lack_run(struct worker *w, int64_t now);	/* call in each loop iteration, before the limits are checked */
int64_t	lack_deadline(const struct worker *w);	/* -1: none */
void	lack_check_exchanges(struct worker *w);	/* call once the work queues are declared; may block for two seconds */

#endif
