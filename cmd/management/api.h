/* SPDX-License-Identifier: MIT */
/*
 * api - read-only requests to the management plugin, about the virtual host of the connection options
 * https://www.rabbitmq.com/docs/http-api-reference
 *
 * Each of the broker's hosts is tried.  An unavailable API is retried at first for the time of --wait or
 * --connect-timeout, and once it has answered for that of --retry-time.  Any other failure ends the program.
 */
#ifndef API_H
#define API_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* `deadline' is in the time of rmq_now(); without one (negative) each request has 10 s. */
void	 api_open(int64_t deadline);

/* GET /api/RESOURCE/VHOST?QUERY.  Returns NULL for a page past the end. */
json_t	*api_get(const char *resource, const char *query);

/*
 * A proxy that decodes %2F makes the broker answer about other virtual hosts.  This checks a row's member "vhost":
 * false means skip the row, and it exits 76 if the right rows cannot be in the reply.
 */
bool	 api_is_own_row(const char *resource, const json_t *row);
bool	 api_vhost_has_slash(void);	/* and is not "/" */

/* Exits 76, for a reply that is JSON of the wrong shape. */
_Noreturn void api_reject_reply(const char *resource);

#endif
