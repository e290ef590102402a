/* SPDX-License-Identifier: MIT */
/* ancestor - whether a pipe leads to a process that may be waiting for this one */
#ifndef OUTPUT_ANCESTOR_H
#define OUTPUT_ANCESTOR_H

enum ancestor {
	ANCESTOR_NONE,		/* no ancestor has the pipe open for reading */
	ANCESTOR_BUSY,		/* a shell that does not wait for us now, or a program whose standard input it is */
	ANCESTOR_WAITING	/* any other; also a parent whose descriptors /proc does not show */
};

enum ancestor ancestor_of_pipe(int fd);

#endif
