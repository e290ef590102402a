/* SPDX-License-Identifier: MIT */
/* Passwords from a file or from the terminal.  What is returned is to be wiped and freed. */
#ifndef PASSWORD_H
#define PASSWORD_H

#include <stdint.h>

#include <rmq.h>

enum { PASSWORD_LONGEST = 64 * 1024 };

/* A copy of the text without BOM and line ends; the text is wiped.  NULL: it is no password, and `wrong' says why. */
char	*password_take(char *text, size_t len, const char **wrong);
/* The one line of a private file, without its newline; a pipe's end is awaited for `ms'.  NULL: the error says why. */
char	*password_from_file(const char *path, int64_t ms, struct rmq_error *);
/* Warns of what an editor may have done to it, but which can also be part of a real password. */
void	 password_warn(const char *password);
char	*password_ask(const char *user);	/* exits 78 with a message if there is nobody to ask */

#endif
