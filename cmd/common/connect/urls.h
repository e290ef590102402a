/* SPDX-License-Identifier: MIT */
/* urls - the addresses that a list names, parsed */
#ifndef URLS_H
#define URLS_H

#include <stddef.h>
#include <stdio.h>

#include <rmq.h>

#include "process/urls.h"

struct urls {
	struct rmq_uri	*uris;
	size_t		 count;
};

/*
 * Adds one URL or several with commas or, as Celery has it, semicolons between them.  These end a URL only if another
 * one follows: hosts have commas between them too.  false: the error says what is wrong, without a secret.
 */
bool	urls_add(struct urls *, const char *list, struct rmq_error *);
/* Overwrites what is secret in a list that was copied, as rmq_uri_hide() does, so that argv does not show it. */
void	urls_hide(char *list);
void	urls_hide_in_text(char *text);	/* the passwords of URLs of any scheme, as in a command line */
/* Removes, in place, what an environment file leaves around a URL: a BOM, white space, a pair of quotes. */
char	*urls_trim(char *text);

/* The list from which urls_add() makes these addresses again, secrets included.  To be freed; NULL: no memory. */
char	*urls_format(const struct rmq_uri *uris, size_t count);
void	urls_put_encoded(FILE *out, const char *text);	/* percent-encoded */
void	urls_put_name(FILE *out, const char *name);	/* a URL's host, IPv6 in brackets */
void	urls_put_host(FILE *out, const char *name, unsigned port);	/* HOST:PORT */

/* The environment can be read from outside, and children are not told of it. */
void	urls_hide_variables(void);
/* Hides and unsets a variable that is set, unless it is one of urls_variables, which are yet to be read. */
void	urls_remove_variable(const char *name);

#endif
