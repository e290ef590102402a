/* SPDX-License-Identifier: MIT */
/* endpoint - determines the URLs of a broker's management API */
#ifndef ENDPOINT_H
#define ENDPOINT_H

#include <rmq.h>

struct endpoint {
	char		*url;		/* the base URL, to which "/api/..." is appended */
	char		*label;		/* the base URL without a login, for messages */
	char		*connect_to;	/* "::HOST:PORT" for CURLOPT_CONNECT_TO, or NULL */
	/* The same address under the AMQP URL's server name, to be tried if TLS fails under `url'; or NULL. */
	char		*named_url, *named_connect_to;
	bool		 uses_name;	/* named_url has worked, so `url' is not tried again */
	bool		 proxied;	/* `url' went through a proxy, so named_url must too */
	const struct rmq_uri *broker;
};

const char *endpoint_problem(const struct rmq_config *config, const char *url);	/* NULL: the user's URL is usable */
/*
 * Returns one endpoint for the user's `url', or if that is NULL, one for each of the broker's hosts that has the
 * standard AMQP port; without such a host the result is NULL.  Exits with status 78 if `url' is unusable.
 */
struct endpoint	*endpoint_list(const struct rmq_config *config, const char *url, size_t *count);

#endif
