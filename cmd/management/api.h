/* SPDX-License-Identifier: MIT */
/*
 * api - requests to the management plugin
 * https://www.rabbitmq.com/docs/http-api-reference
 *
 * Each of the broker's hosts is tried.  An unavailable API is retried at first for the time of --wait or
 * --connect-timeout, and once it has answered for that of --retry-time.  A caught signal ends the retries.
 *
 * An address that is guessed for an unusual AMQP port is verified before its first use: the program exits 78 if it
 * belongs to another cluster, and warns if that is unknown.
 */
#ifndef API_H
#define API_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include <rmq.h>

enum {
	HTTP_OK = 200, HTTP_CREATED = 201, HTTP_NO_CONTENT = 204, HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401,
	HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404, HTTP_REQUEST_TIMEOUT = 408, HTTP_TOO_MANY_REQUESTS = 429,
	HTTP_HEADERS_TOO_LARGE = 431, HTTP_UNAVAILABLE = 503
};

/* METHOD /api/RESOURCE[/VHOST[/NAME]][/SUFFIX][?QUERY], which must be safe to repeat. */
struct api_request {
	const char	*method, *resource;
	const char	*vhost;		/* NULL: that of the connection options; any other needs an administrator */
	const char	*name, *suffix, *query, *body;	/* optional */
	const char	*action;	/* for messages: "list queues" */
	bool		 no_retry;
	bool		 privileged;	/* 401 means that the user lacks a tag, not that the password has expired */
	bool		 health_check;	/* 503 comes with a valid reply */
	int64_t		 end;		/* if not 0, it is given up at this time of rmq_now() */
};

extern const char api_no_vhost[];	/* as .vhost: the path has none */

/* `deadline' is in the time of rmq_now(); without one (negative) each request has 10 s. */
void	 api_open(int64_t deadline);
void	 api_open_with(const struct rmq_config *config, int64_t deadline);	/* after connect_config() */
const char *api_address(void);		/* of the endpoint in use, for messages */
void	 api_stop_at(int64_t end);	/* otherwise each request has a second even after the deadline */
bool	 api_is_past_deadline(void);

/* Returns the reply's body, if any.  The error's code is the HTTP status if the API itself refused, else 0. */
json_t	*api_send(const struct api_request *request, struct rmq_error *error);
int	 api_report(const struct api_request *request, const struct rmq_error *error);	/* returns the exit status */

/* GET /api/RESOURCE/VHOST?QUERY.  Returns NULL for a page past the end; a failure ends the program. */
json_t	*api_get(const char *resource, const char *query);

/*
 * GET /api/RESOURCE/VHOST/NAME?QUERY, which must select "name" and "vhost".  NULL unless the reply is that row, which a
 * proxy that decodes %2F can prevent.  With a limit other than 0 the request is not retried.
 */
json_t	*api_find(const char *resource, const char *name, const char *query, int64_t limit_ms, struct rmq_error *error);
void	 api_fail_if_unavailable(const char *resource, const struct rmq_error *error);

/*
 * A proxy that decodes %2F makes the broker answer about other virtual hosts.  This checks a row's member "vhost":
 * false means skip the row, and it exits 76 if the right rows cannot be in the reply.
 */
bool	 api_is_own_row(const char *resource, const json_t *row);
bool	 api_vhost_has_slash(void);	/* and is not "/" */

/* Whether the API is known to belong to another cluster than the one that announces this name over AMQP. */
bool	 api_is_other_cluster(const char *name);

/* Exits 76, for a reply that is JSON of the wrong shape. */
_Noreturn void api_reject_reply(const char *resource);

#endif
