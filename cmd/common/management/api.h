/* SPDX-License-Identifier: MIT */
/*
 * api - sends requests to the HTTP API of the management plugin
 * https://www.rabbitmq.com/docs/http-api-reference
 *
 * Each of the broker's hosts is tried.  An API that has never answered is retried for the time of --wait or
 * --connect-timeout, and one that has answered for the time of --retry-time.  A caught signal ends the retries.
 *
 * Unless the user names the API, its address is derived only from a host with the standard AMQP port.  Beside any other
 * port, the default port of the API may belong to another broker, or to a stranger who must not get the login.
 */
#ifndef API_H
#define API_H

#include <jansson.h>
#include <stdint.h>

#include <rmq.h>

enum {
	HTTP_OK = 200, HTTP_CREATED = 201, HTTP_NO_CONTENT = 204, HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401,
	HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404, HTTP_REQUEST_TIMEOUT = 408, HTTP_TOO_MANY_REQUESTS = 429,
	HTTP_HEADERS_TOO_LARGE = 431, HTTP_UNAVAILABLE = 503
};

/* The request METHOD /api/RESOURCE[/VHOST[/NAME]][/SUFFIX][?QUERY].  It may be retried, so it must be idempotent. */
struct api_request {
	const char	*method, *resource;
	const char	*vhost;		/* NULL: the connection's virtual host; others need an administrator */
	const char	*name, *suffix, *query, *body;	/* each may be NULL */
	const char	*action;	/* what error messages call the request, such as "list queues" */
	bool		 no_retry;
	bool		 privileged;	/* treat HTTP 401 as a missing user tag, not an expired password */
	bool		 health_check;	/* HTTP 503 is a failed health check's valid reply, not an error */
	int64_t		 end;		/* the rmq_now() time at which to abandon the request; 0: none */
};

extern const char api_no_vhost[];	/* pass as .vhost for a request whose path has no virtual host */

/*
 * Prepares for requests, or exits with status 78 if the API has no usable address.  `deadline' is an rmq_now() time; if
 * it is negative, each request may take 10 s.
 */
void	 api_open(int64_t deadline);
/* Like api_open(), for a caller that already has the result of connect_config(). */
void	 api_open_with(const struct rmq_config *config, int64_t deadline);
/* Like api_open_with(), but returns false if the address is unknown.  Only lookup.h may be used after that. */
bool	 api_open_optional(const struct rmq_config *config, int64_t deadline);
/*
 * Like api_open_optional(), for requests that are abandoned at the time `end'.  Also returns false if there is no
 * libcurl, or if the user's URL is unusable.
 */
bool	 api_try_open(const struct rmq_config *config, int64_t end);
const char *api_address_problem(void);	/* why the address is unknown, and the remedy; NULL if it is known */
const char *api_address(void);		/* the API's current URL without a login, for messages */
/*
 * Sets the command's time limit, which errors name after the deadline, and a time at which all requests are abandoned.
 * If `end' is 0, each request gets a second even after the deadline.
 */
void	 api_set_limit(int64_t limit_ms, int64_t end);
bool	 api_is_past_deadline(void);

/*
 * Sends a request, and returns the JSON of its reply or NULL.  On failure, error->code is the HTTP status if the API
 * itself refused the request, and otherwise 0.
 */
json_t	*api_send(const struct api_request *request, struct rmq_error *error);
/* Prints why the request failed, and returns the exit status for that error. */
int	 api_report(const struct api_request *request, const struct rmq_error *error);

/* GET /api/RESOURCE/VHOST?QUERY.  Returns NULL for a page past the end; a failure ends the program. */
json_t	*api_get(const char *resource, const char *query);

/*
 * Fetches one object with GET /api/RESOURCE/VHOST/NAME?QUERY, where the query must select "name" and "vhost".  Returns
 * NULL unless the reply is that object; a proxy that decodes %2F can cause another reply.  If limit_ms is not 0, it is
 * the time limit, and the request is not retried.
 */
json_t	*api_find(const char *resource, const char *name, const char *query, int64_t limit_ms, struct rmq_error *error);
void	 api_fail_if_unavailable(const char *resource, const struct rmq_error *error);

/*
 * Whether a row of a reply belongs to our virtual host; skip it if not.  A proxy that decodes %2F makes the broker
 * answer about other virtual hosts.  Exits with status 76 if the reply cannot contain our rows at all.
 */
bool	 api_is_own_row(const char *resource, const json_t *row);
bool	 api_vhost_has_slash(void);	/* whether our virtual host's name contains a slash and is not just "/" */

/* Whether the API gives another cluster name than this one, as it may if the user has named only the API. */
bool	 api_is_other_cluster(const char *name);

/* Reports a reply whose JSON has an unexpected shape, and exits with status 76. */
[[noreturn]] void api_reject_reply(const char *resource);

#endif
