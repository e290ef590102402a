/* SPDX-License-Identifier: MIT */
/*
 * inherit - passes connection options to a child command, beside the exported URL
 *
 * A URL cannot name the file or command that renews its password, and other clients refuse a URL with our TLS
 * parameters.  AMQP_URL_OPTIONS carries both.  It holds a hash of the URL, and has no effect on a command that uses
 * another URL.
 */
#ifndef CONNECT_INHERIT_H
#define CONNECT_INHERIT_H

#include "connect/overrides.h"
#include "connect/renewal.h"

extern const char inherit_variable[];
extern const char inherit_context_variable[];	/* names the variable that holds the parent's AMQP_CONTEXT */
/* Names the variable that holds hashes of the AMQP and management URLs that a parent exported only as defaults. */
extern const char inherit_defaults_variable[];

/* Unsets the URLs that a parent exported as defaults, if AMQP_CONTEXT or another variable names a broker. */
void	 inherit_drop_defaults(void);

/* Returns the value for AMQP_URL_OPTIONS, to be freed, or NULL if there is nothing to pass.  `from' may be NULL. */
char	*inherit_format(const char *url, const struct overrides *options, const struct password_from *from);
/*
 * If AMQP_URL_OPTIONS was exported for `url', whose parsed form is `uri', applies those of its options that the user
 * did not give.  Returns whether it supplied the source of the password.
 */
bool	 inherit_apply(const char *url, const struct rmq_uri *uri, struct overrides *options,
	    struct password_from *from);

#endif
