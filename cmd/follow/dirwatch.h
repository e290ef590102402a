/* SPDX-License-Identifier: MIT */
/* dirwatch - a descriptor that becomes readable when a file in a directory changes, where the system has one */
#ifndef DIRWATCH_H
#define DIRWATCH_H

#include <stdbool.h>

struct dirwatch {
	int		 fd;		/* -1: there is none */
	bool		 notified;	/* events were read; the caller resets it */
	bool		 overflowed;	/* events were lost; likewise */
	unsigned	 creations;	/* of a file with one of the names given to dirwatch_read(); likewise */
};

int	dirwatch_open(void);	/* for .fd */
bool	dirwatch_add(const struct dirwatch *watch, const char *path);	/* repeatable; false: poll it */
void	dirwatch_read(struct dirwatch *watch, const char *name, const char *other_name);

#endif
