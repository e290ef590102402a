/* SPDX-License-Identifier: MIT */
/*
 * dirwatch - uses inotify to learn that a directory has gained a file, or that one of a few open files has changed
 *
 * On systems without inotify, the caller must poll.
 */
#ifndef DIRWATCH_H
#define DIRWATCH_H

#include <stddef.h>

enum { DIRWATCH_FILES = 8 };

struct dirwatch {
	int		 fd;		/* the inotify descriptor, or -1 */
	int		 files[DIRWATCH_FILES];	/* inotify watch descriptors of open files; 0: unused */
	bool		 notified;	/* set when any event was read; the caller resets it */
	bool		 overflowed;	/* set when the kernel dropped events; the caller resets it */
	/* Counts how often a file with one of the names given to dirwatch_read() appeared.  The caller resets it. */
	unsigned	 creations;
};

int	dirwatch_open(void);	/* returns a descriptor for dirwatch.fd, or -1 */
/* Watches a directory, which may already be watched.  Returns false if the caller must poll it instead. */
bool	dirwatch_add(const struct dirwatch *watch, const char *path);
/* Watches up to DIRWATCH_FILES open files instead of the previous ones.  False: the caller must poll them. */
bool	dirwatch_set_files(struct dirwatch *watch, const int *fds, size_t count);
void	dirwatch_read(struct dirwatch *watch, const char *name, const char *other_name);

#endif
