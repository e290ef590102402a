/* SPDX-License-Identifier: MIT */
/*
 * kept - copies of the records whose outcome is open, in the order of the input
 *
 * An offset counts all bytes that were ever kept.  The records lie in blocks, so forgetting some moves no others.
 */
#ifndef INPUT_KEPT_H
#define INPUT_KEPT_H

#include <rmq.h>

struct kept_block;

/* All zero is an empty one.  Other files only read this. */
struct kept {
	struct kept_block *first, *last;
	uint64_t	 start, end;	/* offsets of the bytes in memory */
};

bool	kept_add(struct kept *k, struct rmq_bytes record, struct rmq_bytes delimiter);	/* false: no memory */
struct rmq_bytes kept_get(const struct kept *k, uint64_t start, uint64_t end);	/* one record, with its delimiter */
void	kept_forget(struct kept *k, uint64_t before);	/* an offset; UINT64_MAX frees all */

#endif
