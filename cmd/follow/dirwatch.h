/* SPDX-License-Identifier: MIT */
/* dirwatch - a descriptor that becomes readable when a file in a directory changes, where the system has one */
#ifndef DIRWATCH_H
#define DIRWATCH_H

#include <stdbool.h>

int	dirwatch_open(void);	/* -1: there is none */
bool	dirwatch_add(int fd, const char *directory);	/* may be repeated; false: the caller has to poll */
void	dirwatch_drain(int fd);

#endif
