/* SPDX-License-Identifier: MIT */
/*
 * ancestor - whether a pipe leads to a process that reads it only after this one has exited
 *
 * That takes evidence from /proc.  An ancestor holds the read end and has given it to none of its other children.  It
 * either does nothing but wait for us, or made the pipe for itself and has not begun to read or only polls.
 */
#ifndef OUTPUT_ANCESTOR_H
#define OUTPUT_ANCESTOR_H

#include <stdbool.h>

enum ancestor {
	ANCESTOR_NONE,		/* the reader is no ancestor that can be inspected; this is final */
	ANCESTOR_UNKNOWN,
	ANCESTOR_WAITING
};

enum ancestor ancestor_of_pipe(int fd, bool was_read);

#endif
