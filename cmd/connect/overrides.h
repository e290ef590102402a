/* SPDX-License-Identifier: MIT */
/* overrides - single options that replace a part of each broker URL */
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
	bool		 https;		/* the management API uses TLS, so certificates have a use beside amqp:// */
};

bool	overrides_server_has_port(const struct overrides *o);
bool	overrides_redirect(const struct overrides *o);	/* to another address or login than the URL's */
/* Whether they name another user than the URL, which has a password and is not the default login. */
bool	overrides_replace_login(const struct overrides *o, const struct rmq_uri *uri);

/* `password' (or NULL) is the first URL's user's.  Exits 64 if an option does not fit a URL. */
void	overrides_apply(const struct overrides *o, struct urls *urls, const char *password);

#endif
