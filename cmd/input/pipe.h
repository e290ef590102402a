/* SPDX-License-Identifier: MIT */
/* pipe - an input that cannot be read twice, and whose writer may treat what was read as delivered */
#ifndef INPUT_PIPE_H
#define INPUT_PIPE_H

#include "input/input.h"

bool	input_is_pipe(const struct input *in);	/* or a socket, which some shells use for pipelines */
bool	input_is_readable(const struct input *in);	/* input_read() would not wait */
/*
 * For an unread pipe whose writers have closed it: buffers all of the input, but leaves it in the pipe.  Returns its
 * size, for input_discard().  Does nothing and returns 0 if the input is large or the system has no tee(2).
 */
size_t	input_preview(struct input *in);
void	input_discard(const struct input *in, size_t size);
/*
 * Reads the rest of a partly buffered record, if that is short and needs no waiting, and nothing after it.  With
 * --multiline it completes only the line, because finding the record's end would take a line of the next one.
 */
void	input_complete_record(struct input *in);

#endif
