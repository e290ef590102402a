/* SPDX-License-Identifier: MIT */
/* resume - continues reading a regular file at the position that an earlier run has reached */
#ifndef INPUT_RESUME_H
#define INPUT_RESUME_H

#include "input/input.h"

/* Begins at this position, which follows that many records.  Returns false and sets errno on failure. */
bool	input_seek(struct input *in, struct input_position position, uint64_t records);
/*
 * After input_seek(): if the record before had no delimiter, skips the one that the file has gained since.  Returns
 * false if that record itself has grown.  Exits with 74 if the file cannot be read.
 */
bool	input_skip_late_delimiter(struct input *in);

#endif
