/* SPDX-License-Identifier: MIT */
/* detail - the block of lines that --long prints for a message; it is for people, and its layout may change */
#ifndef OUTPUT_DETAIL_H
#define OUTPUT_DETAIL_H

#include "output/format.h"

/* Prints a message's block, which ends with a newline.  `number' counts the printed messages from 1. */
void	detail_put(struct output *out, const struct received *message, uint64_t number);

#endif
