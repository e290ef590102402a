/* SPDX-License-Identifier: MIT */
/*
 * named - checks whether a path still refers to an open file, and reopens an output file after log rotation
 *
 * logrotate renames a file, may create the next one, and then changes its owner.  A path that is missing or unwritable
 * is therefore retried for a second before we create the file or fail.  Nothing here waits: the caller tries again.
 */
#ifndef TOOL_NAMED_H
#define TOOL_NAMED_H

#include <sys/stat.h>

#include <limits.h>
#include <stdint.h>

/* If these two return false, errno is ENOENT for a missing or different file, and otherwise that of stat(2). */
bool	named_is_file(const char *path, const struct stat *file);
bool	named_is_open(const char *path, int fd);
bool	named_is_linked(int fd);	/* whether fd is a regular file that has not been deleted */
/* Whether the file is deleted and unreadable: unlike a temporary file, no descriptor of ours has it open to read. */
bool	named_is_lost(int fd);
/*
 * Returns a descriptor that reads an output file, or -1.  It stays open until named_reopen() leaves that file, because
 * any close() would release the process's POSIX locks on it, such as one that was inherited from lckdo(1).
 */
int	named_reader(const char *path);

/* A file that is open for appending.  Only named.c changes these members. */
struct named_file {
	int		 fd;		/* keeps its number when the path is reopened */
	bool		 follows;	/* reopen after rotation: set for regular files, but not for /dev/fd/N */
	struct stat	 identity;
	mode_t		 mode;		/* a new file gets at most these permissions */
	char		 path[PATH_MAX];	/* with final symbolic links resolved */
	char		 directory[PATH_MAX];	/* realpath() of the file's directory when first opened; "": unknown */
	int64_t		 retry_at, give_up_at;	/* times in ms while a reopen is being retried; otherwise -1 */
};

/* Opens the file for appending, and creates it if needed.  `flags' is O_NONBLOCK or 0.  Sets errno on failure. */
bool	named_open(struct named_file *f, const char *path, int flags, mode_t mode);
bool	named_has_moved(const struct named_file *f);
/*
 * Reopens the path, without following any symbolic link that has appeared since.  On failure, sets errno and keeps the
 * old file open; the caller should try again at `retry_at', unless that is -1.
 */
bool	named_reopen(struct named_file *f, bool may_wait);
/* Like strerror(), but explains the ELOOP of named_reopen(). */
const char *named_strerror(int error);

#endif
