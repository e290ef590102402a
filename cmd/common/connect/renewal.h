/* SPDX-License-Identifier: MIT */
/*
 * renewal - where the password is from, and the next one
 *
 * A file or a command is asked anew for each connection, and before a token ends.  The loop does that: it lends the
 * sessions, and those that want a password get it.  If none is to be had, that is said once, and tried again for as
 * long as they want one.
 */
#ifndef RENEWAL_H
#define RENEWAL_H

#include <rmq.h>

#include "connect/urls.h"

enum password_source { PASSWORD_OF_URL, PASSWORD_OF_FILE, PASSWORD_OF_COMMAND, PASSWORD_OF_TERMINAL };

struct password_from {
	enum password_source source;
	const char	*name;		/* of the file; the command */
	const char	*directory;	/* in which the command runs; NULL: ours */
};

/* The first one, of a file or a command.  If there is none, exits 78, or returns "" and lets the sessions await it. */
char	*renewal_first(const struct password_from *source, bool keep_trying);
void	renewal_require(void);	/* for a use without a session: exits 78 if there is still none */
/*
 * The same for a source that a parent exported beside its `current' password.  Returns NULL if that one is to be used:
 * it is a token that is still fresh, or this process cannot use the source.
 */
char	*renewal_inherited(const struct password_from *source, const char *current);
/* Later ones go into these URLs.  False: that one was the last, what was read is a pipe. */
bool	renewal_begin(struct urls *);
const struct password_from *renewal_source(void);	/* of later ones; NULL: there are none */
/* Without a session: waits for the next one as for the first, and puts it into the URLs.  False if there is none. */
bool	renewal_refresh(void);

/* Makes renewal_first() return "" instead of running a command, so that the caller can use renewal_fetch(). */
void	renewal_defer(void);
bool	renewal_is_deferred(void);	/* the command has not yet given the first password */
/* Starts or polls the deferred command.  Returns true once it has ended; if it failed, `error' is set. */
bool	renewal_fetch(struct rmq_error *error);

/* For the loop, before it waits: gives the sessions what they want. */
void	renewal_serve(struct rmq *const *sessions, size_t n);
int	renewal_fd(void);		/* to wait for; -1: none */
int64_t	renewal_time(void);		/* when to serve although nothing happens; negative: never */

#endif
