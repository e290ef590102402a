/* SPDX-License-Identifier: MIT */
/* marks - remembers where each message ends in the output, until it has been written and, in a pipe, read */
#ifndef OUTPUT_MARKS_H
#define OUTPUT_MARKS_H

#include "output/output.h"

/* Marks the end of a message at the current position; `cookie' is the caller's ID for it.  False: out of memory. */
bool	marks_add(struct output *out, uint64_t cookie);
/* Removes the marks of messages that are now written or read, which can then be acked, after any fsync. */
void	marks_advance(struct output *out);
/* Forgets the records that end after this value of `added'.  Returns how many of them had a cookie. */
uint64_t marks_drop_after(struct output *out, uint64_t end);

#endif
