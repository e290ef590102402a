/* SPDX-License-Identifier: MIT */
/*
 * named - whether a name still leads to an open file, and appending to a name whose file is rotated
 *
 * logrotate renames a file, may create the next one, and then changes its owner.  A name that is missing or unwritable
 * is therefore given a second before it is created or given up.  Nothing here waits: the caller tries again.
 */
#ifndef TOOL_NAMED_H
#define TOOL_NAMED_H

#include <sys/stat.h>

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

bool	named_is_file(const char *path, const struct stat *file);
bool	named_is_open(const char *path, int fd);
bool	named_is_linked(int fd);	/* a regular file that has some name */
/* It has no name, and none of this process's descriptors can read it, as one could a temporary file. */
bool	named_is_lost(int fd);

/* Read-only outside named.c. */
struct named_file {
	int		 fd;		/* keeps its number when the name is opened again */
	bool		 follows;	/* it is a regular file, and the name is not that of a descriptor */
	struct stat	 identity;
	mode_t		 mode;		/* the most that a new file permits */
	char		 path[PATH_MAX];	/* with final symbolic links resolved */
	char		 directory[PATH_MAX];	/* canonical, at the first opening; "": unknown */
	int64_t		 retry_at, give_up_at;	/* while the name is awaited; otherwise -1 */
};

/* Creates the file if needed, as trust_open() does.  `flags' is O_NONBLOCK or 0.  On failure these set errno. */
bool	named_open(struct named_file *f, const char *path, int flags, mode_t mode);
bool	named_has_moved(const struct named_file *f);
/* Follows no new symbolic link.  Keeps the old file on failure, which is final unless `retry_at' is set. */
bool	named_reopen(struct named_file *f, bool may_wait);

#endif
