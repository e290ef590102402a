/* SPDX-License-Identifier: MIT */
/*
 * once - what is done, in a file that outlives the process
 *
 * Where finished.h remembers what this process has done, --once writes it down, a line for each message: its queue, a
 * tab and its message-id.  A line is on the disk before its message is acknowledged, and one sync is for all that
 * wait for it.  The last ONCE_KEPT are certain to be there; when there are twice as many, the older half is dropped.
 *
 * One process at a time has the file.  What was being written when it was killed was not acknowledged yet: half a
 * line is cut off.  A BOM and CRLF, as editors leave them, are accepted.
 */
#ifndef ONCE_H
#define ONCE_H

#include <rmq.h>

enum { ONCE_KEPT = 100000 };

struct once {
	const char	*path;		/* NULL: there is none */
	int		 fd;
	char		**lines;	/* the oldest first, without newlines */
	size_t		 count;
	void		*tree;		/* the same lines, see tsearch(3) */
	struct rmq_buffer fresh;	/* not in the file yet */
	bool		 stale;		/* it has lines that were dropped */
	bool		 moved;		/* the path no longer leads to it; warned of */
	int		 error;		/* of errno: it cannot be written */
};

void	once_open(struct once *, const char *path);	/* or ends the program */
char	*once_line(const char *queue, struct rmq_bytes id);	/* to be freed; NULL: no memory */
bool	once_has(const struct once *, const char *line);
bool	once_add(struct once *, const char *line);	/* false: no memory */
bool	once_sync(struct once *);	/* what was added is on the disk; false: see .error, and it never will be */
void	once_close(struct once *);

#endif
