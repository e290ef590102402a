/* SPDX-License-Identifier: MIT */
/* overrides - command-line options, such as --vhost, that replace one part of each broker URL */
#ifndef OVERRIDES_H
#define OVERRIDES_H

#include "connect/urls.h"

enum { SASL_UNSET = -1, SASL_PLAIN, SASL_EXTERNAL };

/* NULL, 0 and SASL_UNSET leave the URL's value in place. */
struct overrides {
	const char	*server, *vhost, *username, *connection_name;
	const char	*tls_ca, *tls_cert, *tls_key;
	int64_t		 port, heartbeat;
	int		 sasl;
	bool		 insecure;
	bool		 https;		/* the management API uses TLS, so TLS options are valid with amqp:// */
};

bool	overrides_server_has_port(const struct overrides *o);
/* Whether any option sets the host, port, virtual host, user or login mechanism. */
bool	overrides_redirect(const struct overrides *o);
/* Whether --username differs from the URL's user, when that user has a password and is not "guest". */
bool	overrides_replace_login(const struct overrides *o, const struct rmq_uri *uri);

/*
 * Applies the options to every URL.  `password', unless NULL, is that of the first URL's user.  Exits with status 64 if
 * an option does not suit a URL.
 */
void	overrides_apply(const struct overrides *o, struct urls *urls, const char *password);

#endif
