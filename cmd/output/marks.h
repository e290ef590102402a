/* SPDX-License-Identifier: MIT */
/* marks - the end positions of an output's records, until they are delivered */
#ifndef OUTPUT_MARKS_H
#define OUTPUT_MARKS_H

#include "output/output.h"

bool	marks_add(struct output *out, uint64_t cookie);	/* at the current position; false: no memory */
void	marks_advance(struct output *out);		/* delivered records become settled, or wait for a sync */

#endif
