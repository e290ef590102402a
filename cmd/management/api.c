/* SPDX-License-Identifier: MIT */
/* See api.h. */

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/renewal.h"
#include "connect/token.h"
#include "loop/link.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "management/api.h"
#include "management/endpoint.h"
#include "management/http.h"
#include "management/text.h"
#include "tool/tool.h"

enum { BACKOFF_MS = 500, MIN_TIMEOUT_MS = 1000, MAX_TIMEOUT_MS = 86400 * 1000, DEFAULT_RETRY_MS = 60 * 1000 };
enum { HTTP_OK = 200, HTTP_UNAUTHORIZED = 401, HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404 };
enum { HTTP_REQUEST_TIMEOUT = 408, HTTP_TOO_MANY_REQUESTS = 429 };

static const char not_the_api[] = "the reply is not from RabbitMQ's management API; check --management-url";

static struct {
	struct rmq_config config;
	struct endpoint	*endpoints;
	size_t		 count, current;
	int64_t		 deadline;
	bool		 has_answered;
} api;

void
api_open(int64_t deadline)
{
	api.config = connect_config(NULL);
	api.endpoints = endpoint_list(&api.config, connect_management_url(), &api.count);
	api.deadline = deadline;
}

static _Noreturn void
fail(const char *resource, enum rmq_status status, const char *reason)
{
	tool_fail(status_of(status), "cannot list %s at %s: %s", resource, api.endpoints[api.current].label, reason);
}

void
api_reject_reply(const char *resource)
{
	fail(resource, RMQ_PROTOCOL, not_the_api);
}

static const char *
current_vhost(void)
{
	return api.endpoints[api.current].broker->vhost;
}

bool
api_vhost_has_slash(void)
{
	return strchr(current_vhost(), '/') != NULL && strcmp(current_vhost(), "/") != 0;
}

/* With %2F decoded, "/" selects all virtual hosts, whose rows can be told apart; "/prod" selects "prod". */
bool
api_is_own_row(const char *resource, const json_t *row)
{
	const char *vhost = json_string_value(json_object_get(row, "vhost"));

	if (vhost == NULL)
		api_reject_reply(resource);
	if (strcmp(vhost, current_vhost()) == 0)
		return true;
	if (strcmp(current_vhost(), "/") != 0)
		fail(resource, RMQ_PROTOCOL, "the reply is about another virtual host; "
		    "a proxy must not decode %2F (in nginx, give proxy_pass no path)");
	return false;
}

static void
explain(long status, const json_t *reply, struct rmq_error *e)
{
	const char *reason = text_member(reply, "reason"), *vhost = current_vhost();

	if (strstr(reason, "Not management user") != NULL)
		rmq_fail(e, RMQ_DENIED, 0, "the user lacks the 'management' tag (see rabbitmqctl set_user_tags)");
	else if (status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN)
		rmq_fail(e, RMQ_DENIED, 0, "login or access to virtual host '%s' refused (HTTP %ld%s%s)", vhost, status,
		    *reason != '\0' ? ": " : "", reason);
	else if (status == HTTP_NOT_FOUND && *reason != '\0')
		rmq_fail(e, RMQ_DENIED, 0, "there is no virtual host '%s', or %s", vhost,
		    api_vhost_has_slash() ? "a proxy decodes the %2F in its name" : "the URL's path is wrong");
	else if (status == HTTP_TOO_MANY_REQUESTS)
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "the server limits the rate of requests (HTTP %ld)", status);
	else if (status / 100 == 3)
		rmq_fail(e, RMQ_PROTOCOL, 0, "redirects are not followed; give the final address to --management-url");
	else if (status / 100 == 5 || status == HTTP_REQUEST_TIMEOUT)
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "the server reports an error (HTTP %ld)", status);
	else
		rmq_fail(e, RMQ_PROTOCOL, 0, "%s (HTTP %ld)", *reason != '\0' ? reason : not_the_api, status);
}

/* A request that starts just before the deadline may still finish. */
static int64_t
timeout_ms(void)
{
	int64_t left = api.deadline < 0 ? LINK_ONE_SHOT : api.deadline - rmq_now();

	return left < MIN_TIMEOUT_MS ? MIN_TIMEOUT_MS : left > MAX_TIMEOUT_MS ? MAX_TIMEOUT_MS : left;
}

/* Only the OAuth 2 backend takes a token as a bearer token; others want it as the password. */
static bool
send_request(const struct endpoint *endpoint, const char *url, struct http_response *response, struct rmq_error *e)
{
	int64_t connect_ms = loop_earlier(timeout_ms(), api.config.first_limit > 0 ? api.config.first_limit : -1);
	struct http_request request = {
		.url = url,
		.connect_to = endpoint->connect_to,
		.broker = endpoint->broker,
		.bearer = token_end(endpoint->broker->password) >= 0,
		.connect_timeout_ms = connect_ms / (int64_t)api.count + 1,
		.timeout_ms = timeout_ms(),
	};

	if (!http_get(&request, response, e))
		return false;
	if (!request.bearer || response->status != HTTP_UNAUTHORIZED)
		return true;
	request.bearer = false;
	return http_get(&request, response, e);
}

static json_t *
parse_reply(const struct http_response *response, struct rmq_error *e)
{
	json_t *reply = json_loadb(response->body.data, response->body.len, JSON_ALLOW_NUL, NULL);

	if (response->status == HTTP_OK && reply != NULL)
		return reply;
	if (strcmp(text_member(reply, "error"), "page_out_of_range") != 0)
		explain(response->status, reply, e);
	json_decref(reply);
	return NULL;
}

static json_t *
get_from(const struct endpoint *endpoint, const char *resource, const char *query, struct rmq_error *e)
{
	struct http_response response;
	struct text url;
	bool ok;

	*e = (struct rmq_error){ 0 };
	fprintf(text_open(&url), "%s/api/%s/", endpoint->url, resource);
	urls_put_encoded(url.out, endpoint->broker->vhost);
	fprintf(url.out, "?%s", query);
	text_close(&url);
	if (connect_verbose)
		tool_warn("GET %s%s", endpoint->label, url.data + strlen(endpoint->url));
	ok = send_request(endpoint, url.data, &response, e);
	if (ok && response.status == HTTP_UNAUTHORIZED && api.has_answered && renewal_refresh())
		ok = send_request(endpoint, url.data, &response, e);
	free(url.data);
	return ok ? parse_reply(&response, e) : NULL;
}

static bool
is_temporary(const struct rmq_error *e)
{
	return e->status == RMQ_UNAVAILABLE || e->status == RMQ_NO_HOST;
}

static json_t *
get_from_any(const char *resource, const char *query, struct rmq_error *e)
{
	for (size_t tried = 1;; tried++) {
		json_t *reply = get_from(&api.endpoints[api.current], resource, query, e);

		if (!is_temporary(e) || tried == api.count)
			return reply;
		api.current = (api.current + 1) % api.count;
	}
}

/* Negative: retry for ever. */
static int64_t
retry_deadline(void)
{
	int64_t limit = api.config.first_limit;

	if (api.has_answered)
		limit = api.config.retry_limit != 0 ? api.config.retry_limit : DEFAULT_RETRY_MS;
	return loop_earlier(api.deadline, limit < 0 ? -1 : rmq_now() + limit);
}

json_t *
api_get(const char *resource, const char *query)
{
	int64_t deadline = retry_deadline();
	struct rmq_error e;

	for (bool warned = false;; warned = true) {
		json_t *reply = get_from_any(resource, query, &e);

		if (e.status == RMQ_OK) {
			api.has_answered = true;
			return reply;
		}
		if (!is_temporary(&e) || (deadline >= 0 && rmq_now() + BACKOFF_MS >= deadline))
			fail(resource, e.status, e.text);
		if (!warned)
			tool_warn("cannot list %s at %s: %s; trying again", resource, api.endpoints[api.current].label,
			    e.text);
		poll(NULL, 0, BACKOFF_MS);
	}
}
