/* SPDX-License-Identifier: MIT */
/* detail - the block of lines that --long prints for a message; it is for people, and its layout may change */
#ifndef OUTPUT_DETAIL_H
#define OUTPUT_DETAIL_H

#include "output/format.h"

/* Ends with a newline.  `number` counts the messages that were printed, from 1. */
void	detail_put(struct output *out, const struct received *message, uint64_t number);

#endif
