/* SPDX-License-Identifier: MIT */
/*
 * argument - a message's body as an argument of the command (-I)
 *
 * The argument is the body without a leading byte order mark and a final LF, CRLF or CR.
 * Only whole arguments are replaced, so that a body never becomes part of a script.
 */
#ifndef WORKER_ARGUMENT_H
#define WORKER_ARGUMENT_H

#include <rmq.h>

struct argument {
	char		*text;	/* the argument; if `fault' is set, the escaped start of the body for messages */
	const char	*fault;		/* why the body cannot be an argument, or NULL */
	char		*argv[];	/* the command with the text in place; ends with NULL */
};

/* The result points to the words of `command', which must outlive it.  Returns NULL if there is no memory. */
struct argument	*argument_new(char *const *command, const char *placeholder, struct rmq_bytes body);
void		 argument_free(struct argument *a);

static inline bool
argument_is_empty(const struct argument *a)
{
	return a != NULL && a->text[0] == '\0';
}

#endif
