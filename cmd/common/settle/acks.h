/* SPDX-License-Identifier: MIT */
/*
 * acks - acknowledgements that are sent together; part of unsettled.c
 *
 * One basic.ack with `multiple' replaces as many as it can without covering a message that was not added here.
 */
#ifndef ACKS_H
#define ACKS_H

#include <rmq.h>

/* Delivery tags that wait to be acknowledged.  A zeroed struct is an empty list. */
struct acks {
	uint64_t	*tags;
	size_t		 count, size;
	bool		 unsorted;
	int64_t		 deadline;	/* when the oldest tag must be sent */
};

void	acks_add(struct acks *acks, uint64_t tag);	/* ends the program if there is no memory */
/* Sends all collected acks if there are at least `group' of them, or if the oldest has waited a few milliseconds. */
void	acks_send(struct acks *acks, struct rmq *mq, size_t group);
int64_t	acks_deadline(const struct acks *acks);		/* when the acks are due; -1: none is waiting */
void	acks_clear(struct acks *acks);		/* drops the collected acks unsent, and frees the memory */

#endif
