/* SPDX-License-Identifier: MIT */
/* pipe - input from a pipe, which cannot be read twice, and whose writer may treat what we read as delivered */
#ifndef INPUT_PIPE_H
#define INPUT_PIPE_H

#include "input/input.h"

bool	input_is_readable(const struct input *in);	/* whether input_read() would return at once */
/*
 * Copies all of a pipe's content to the input buffer without removing it from the pipe, which must be unread and closed
 * by its writers.  Returns the size, for input_discard(); or 0 if the input is large or the system has no tee(2).
 */
size_t	input_preview(struct input *in);
void	input_discard(const struct input *in, size_t size);
/*
 * Reads the rest of a partly buffered record, if that is short and needs no waiting, and nothing after it.  With
 * --multiline it completes only the line, because finding the record's end would take a line of the next one.  After a
 * signal, which may have ended the writer too, the end of the input completes no record.
 */
void	input_complete_record(struct input *in, bool after_signal);
bool	input_has_unread(const struct input *in);	/* whether the pipe has more, or a writer that may add more */

#endif
