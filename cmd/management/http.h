/* SPDX-License-Identifier: MIT */
/* http - blocking requests through libcurl, which is loaded on first use.  Redirects are never followed. */
#ifndef HTTP_H
#define HTTP_H

#include <rmq.h>

struct http_request {
	const char	*method;
	const char	*body;		/* JSON, or NULL */
	const char	*url;		/* a login in it replaces the broker's */
	const char	*connect_to;	/* "::HOST:PORT", reached without a proxy; NULL: as the URL says */
	const struct rmq_uri *broker;	/* for the login and the TLS options */
	bool		 bearer;	/* send the password as a token */
	int64_t		 connect_timeout_ms, timeout_ms;
};

/* Valid until the next request. */
struct http_response {
	long		 status;
	struct rmq_bytes body;
};

bool	http_available(void);	/* libcurl can be loaded */

/* False if there was no response.  Exits 69 if libcurl is missing. */
bool	http_send(const struct http_request *request, struct http_response *response, struct rmq_error *error);

#endif
