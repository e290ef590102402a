/* SPDX-License-Identifier: MIT */
/*
 * ancestor - detects that our output pipe leads to an ancestor process that reads it only after we have exited
 *
 * The evidence comes from /proc.  Such an ancestor can be inspected, holds the read end, has given it to none of its
 * other children, and either:
 *
 * - has one thread, which is blocked waiting for us as its latest child; or
 * - is not a shell, made the pipe for itself, and has read nothing yet or only polls for our exit.
 *
 * The second rule does not apply while a later child may be the reader: its descriptors cannot be inspected, and it is
 * not one of our programs that take no input.  reader.h says what follows from the answer.
 */
#ifndef OUTPUT_ANCESTOR_H
#define OUTPUT_ANCESTOR_H

enum ancestor {
	ANCESTOR_NONE,		/* no ancestor that we can inspect reads the pipe; no need to ask again */
	ANCESTOR_UNKNOWN,
	ANCESTOR_WAITING
};

enum ancestor ancestor_of_pipe(int fd, bool was_read);

#endif
