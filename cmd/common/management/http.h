/* SPDX-License-Identifier: MIT */
/* http - blocking requests through libcurl, which is loaded on first use.  Redirects are never followed. */
#ifndef HTTP_H
#define HTTP_H

#include <rmq.h>

struct http_request {
	const char	*method;
	const char	*body;		/* JSON, or NULL */
	const char	*url;		/* a login in this URL is used instead of the broker's */
	const char	*connect_to;	/* "::HOST:PORT" to connect to; NULL: the URL's host */
	bool		 proxied;	/* with connect_to: use the environment's proxy, whatever no_proxy says */
	const struct rmq_uri *broker;	/* supplies the login and the TLS options */
	bool		 bearer;	/* send the password as an OAuth 2 bearer token */
	int64_t		 connect_timeout_ms, timeout_ms;
};

/* The body of a response is valid until the next request. */
struct http_response {
	long		 status;
	struct rmq_bytes body;
	bool		 tls_failed;	/* there was no response, because of the handshake or the certificate */
	bool		 proxied;	/* the request went through a proxy */
	bool		 timed_out;
};

bool	http_available(void);	/* whether libcurl can be loaded */

/* Sends a request, and returns false if there was no response.  Exits with status 69 if libcurl is missing. */
bool	http_send(const struct http_request *request, struct http_response *response, struct rmq_error *error);

#endif
