/* SPDX-License-Identifier: MIT */
/*
 * acks - the acknowledgements of one turn of the loop, sent together
 *
 * One basic.ack with `multiple' replaces as many as it can without covering a message that was not added here.
 */
#ifndef ACKS_H
#define ACKS_H

#include "broker/giveback.h"

/* All zero is none. */
struct acks {
	uint64_t	*tags;
	size_t		 count, size;
	bool		 unsorted;
};

void	acks_add(struct acks *acks, uint64_t tag);	/* ends the program if there is no memory */
void	acks_send(struct acks *acks, struct giveback *back);
void	acks_free(struct acks *acks);

#endif
