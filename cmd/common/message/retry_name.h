/* SPDX-License-Identifier: MIT */
/*
 * retry_name - the names of the queues that `worker --setup' creates beside a work queue
 *
 *	QUEUE.retry.5s	a quorum queue for one delay
 *	QUEUE.delay.5s	the same with --retry-type=classic
 *	QUEUE.dead
 */
#ifndef MESSAGE_RETRY_NAME_H
#define MESSAGE_RETRY_NAME_H

#include <stdint.h>

#include <rmq_data.h>

#include "message/name.h"

/* The worker's default delays that have a queue, in ms. */
#define RETRY_NAME_DEFAULT_DELAYS 5000, 30000, 300000

enum { RETRY_NAME_DEAD = -1 };	/* passed in place of a delay, selects the name QUEUE.dead */

/* Writes the name of the retry queue for this work queue and delay.  Returns false if it would be too long. */
bool	retry_name(const char *queue, int64_t delay_ms, bool classic, char name[NAME_BYTES + 1]);

/* Whether `name' is the work queue's name plus ".dead".  If `queue' is NULL, any name with that suffix counts. */
bool	retry_name_is_dead(struct rmq_bytes name, const struct rmq_bytes *queue);
/* Returns the delay in ms that a retry queue's name states, or -1 if `name' is not a retry queue of `queue'. */
int64_t	retry_name_delay(const char *name, const char *queue);

#endif
