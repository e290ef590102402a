/* SPDX-License-Identifier: MIT */
/* endpoint - where a broker's management API is */
#ifndef ENDPOINT_H
#define ENDPOINT_H

#include <rmq.h>

struct endpoint {
	char		*url;		/* what "/api/..." is appended to */
	char		*label;		/* the same without a login, for messages */
	char		*connect_to;	/* see struct http_request */
	const struct rmq_uri *broker;
	const struct rmq_host *unverified;	/* the AMQP address, if its unusual port makes the URL a guess */
};

/* One endpoint for a `url' that the user gave, else one for each of the broker's hosts.  Exits 78 if it is unusable. */
struct endpoint	*endpoint_list(const struct rmq_config *config, const char *url, size_t *count);

#endif
