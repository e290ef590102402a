/* SPDX-License-Identifier: MIT */
/* width - the number of columns that a text takes on a terminal, in the user's locale */
#ifndef TOOL_WIDTH_H
#define TOOL_WIDTH_H

#include <rmq_data.h>

int	width_of(struct rmq_bytes text);
/* Removes the first character from a text that is not empty, and returns its width. */
int	width_take(struct rmq_bytes *text);

#endif
