/* SPDX-License-Identifier: MIT */
/*
 * stranded - counts the retries that are due, but still inside their quorum retry queue
 *
 * If the work queue is full or down when a retry falls due, the broker tries again only after three minutes.  AMQP does
 * not count such a message.  The management API does, as `messages_dlx', in a sample that is some seconds old.
 */
#ifndef WORKER_STRANDED_H
#define WORKER_STRANDED_H

#include "worker/worker.h"

/*
 * Updates `stranded' of each queue that has quorum retry queues; it keeps its value if the API does not answer.  This
 * blocks for up to two seconds, so call it only while the worker is idle.
 */
void	stranded_sample(struct worker *w);
/* Prepares for optional requests, which end at the time `end'.  False if the API cannot be used. */
bool	stranded_open_api(const struct worker *w, int64_t end);

#endif
