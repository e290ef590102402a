/* SPDX-License-Identifier: MIT */
/*
 * dirwatch - a descriptor that becomes readable when a directory gains a file, or when one of a few open files
 * changes, where the system has one
 */
#ifndef DIRWATCH_H
#define DIRWATCH_H

#include <stdbool.h>
#include <stddef.h>

enum { DIRWATCH_FILES = 8 };

struct dirwatch {
	int		 fd;		/* -1: there is none */
	int		 files[DIRWATCH_FILES];	/* watch descriptors; 0: unused */
	bool		 notified;	/* events were read; the caller resets it */
	bool		 overflowed;	/* events were lost; likewise */
	unsigned	 creations;	/* of a file with one of the names given to dirwatch_read(); likewise */
};

int	dirwatch_open(void);	/* for .fd */
bool	dirwatch_add(const struct dirwatch *watch, const char *path);	/* repeatable; false: poll it */
/* Replaces the watched files by at most DIRWATCH_FILES open ones.  false: poll them. */
bool	dirwatch_set_files(struct dirwatch *watch, const int *fds, size_t count);
void	dirwatch_read(struct dirwatch *watch, const char *name, const char *other_name);

#endif
