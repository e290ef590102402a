/* SPDX-License-Identifier: MIT */
/*
 * acks - acknowledgements that are sent together; part of unsettled.c
 *
 * One basic.ack with `multiple' replaces as many as it can without covering a message that was not added here.
 */
#ifndef ACKS_H
#define ACKS_H

#include <rmq.h>

/* All zero is none. */
struct acks {
	uint64_t	*tags;
	size_t		 count, size;
	bool		 unsorted;
	int64_t		 deadline;	/* of the first that was added */
};

void	acks_add(struct acks *acks, uint64_t tag);	/* ends the program if there is no memory */
/* Sends all if there are at least `group' of them, or if the first has waited for a few milliseconds. */
void	acks_send(struct acks *acks, struct rmq *mq, size_t group);
int64_t	acks_deadline(const struct acks *acks);		/* -1: none is waiting */
void	acks_clear(struct acks *acks);		/* without sending; frees the memory */

#endif
