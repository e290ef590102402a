/* SPDX-License-Identifier: MIT */
/*
 * inherit - the options that accompany an exported URL
 *
 * A URL cannot say where the next password comes from, and other clients refuse one with our TLS parameters.  A second
 * variable carries both.  It holds a hash of the URL, and has no effect on a command that uses another one.
 */
#ifndef CONNECT_INHERIT_H
#define CONNECT_INHERIT_H

#include "connect/overrides.h"
#include "connect/renewal.h"

extern const char inherit_variable[];
extern const char inherit_context_variable[];	/* AMQP_CONTEXT as the exporting program saw it */
extern const char inherit_defaults_variable[];	/* two hashes: of a default URL, and of its management URL */

/* Unsets the URLs that a parent exported as defaults, if AMQP_CONTEXT or another variable names a broker. */
void	 inherit_drop_defaults(void);

/* The variable's value, to be freed; NULL if there is nothing to pass.  `from' may be NULL. */
char	*inherit_format(const char *url, const struct overrides *options, const struct password_from *from);
/*
 * If the variable belongs to `url', which parses to `uri', sets those of its options that were not given.  Returns
 * whether that includes the source of the password.
 */
bool	 inherit_apply(const char *url, const struct rmq_uri *uri, struct overrides *options,
	    struct password_from *from);

#endif
