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

#include <stdbool.h>
#include <stdint.h>

#include <rmq_data.h>

#include "message/name.h"

enum { RETRY_NAME_DEAD = -1 };	/* in place of a delay */

/* Returns false if the name would be too long. */
bool	retry_name(const char *queue, int64_t delay_ms, bool classic, char name[NAME_BYTES + 1]);

bool	retry_name_is_dead(struct rmq_bytes name, const struct rmq_bytes *queue);	/* NULL: of any queue */
int64_t	retry_name_delay(const char *name, const char *queue);	/* in ms; -1 if it names no retry queue of `queue' */

#endif
