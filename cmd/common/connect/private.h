/* SPDX-License-Identifier: MIT */
/*
 * private - files with secrets in them
 *
 * Such a file is this user's and nobody else's, or root's and nobody else can write to it; or it is a pipe, or a
 * descriptor that was handed in as /dev/fd/N.
 */
#ifndef PRIVATE_H
#define PRIVATE_H

#include <sys/types.h>

#include <stdint.h>

#define PRIVATE_OTHER_OWNER "it belongs to another user"	/* one of private_read()'s reasons */

/* Its bytes, as far as there is room; the end of a pipe is awaited for `ms'.  -1: why says why not, and errno. */
ssize_t	private_read(const char *path, char *text, size_t room, int64_t ms, const char **why);
bool	private_lasts(const char *path);	/* it can be read again, and may have changed by then */

#endif
