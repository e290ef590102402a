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
#include "management/reply.h"
#include "management/text.h"
#include "tool/tool.h"

enum { NOT_FOUND_RETRIES = 20 };
enum { BACKOFF_MS = 500, MIN_TIMEOUT_MS = 1000, MAX_TIMEOUT_MS = 86400 * 1000 };
enum { WRITE_TIMEOUT_MS = 60 * 1000 };	/* long, as a virtual host must start or stop on every node */

static const char not_the_api[] = "the reply is not from RabbitMQ's management API; check --management-url";

const char api_no_vhost[] = "";

static struct {
	struct rmq_config config;
	struct endpoint	*endpoints;
	size_t		 count, current;
	int64_t		 deadline, end, limit_ms;
	bool		 has_answered;
} api;

bool
api_open_optional(const struct rmq_config *config, int64_t deadline)
{
	api.deadline = deadline;
	if (api.endpoints == NULL) {
		api.config = *config;
		api.endpoints = endpoint_list(&api.config, connect_management_url(), &api.count);
		if (api.count > 0)
			renewal_require();
	}
	return api.count > 0;
}

void
api_open_with(const struct rmq_config *config, int64_t deadline)
{
	if (!api_open_optional(config, deadline))
		tool_fail(EX_CONFIG, "cannot use the management API: %s", api_address_problem());
}

bool
api_try_open(const struct rmq_config *config, int64_t end)
{
	const char *url = connect_management_url();

	if (url != NULL && endpoint_problem(config, url) != NULL)
		return false;
	api.end = end;
	return api_open_optional(config, end) && http_available();
}

const char *
api_address_problem(void)
{
	static char text[160];

	if (api.count > 0)
		return NULL;
	snprintf(text, sizeof text, "its address is unknown beside the nonstandard AMQP port %u; "
	    "set --management-url%s", api.config.uris->hosts->port,
	    connect_ignores_management_variable() ? "" : " or AMQP_MANAGEMENT_URL");
	return text;
}

const char *
api_address(void)
{
	return api.endpoints[api.current].label;
}

void
api_set_limit(int64_t limit_ms, int64_t end)
{
	api.limit_ms = limit_ms;
	api.end = end;
}

bool
api_is_past_deadline(void)
{
	return api.deadline >= 0 && rmq_now() >= api.deadline - 1;	/* libcurl may time out 1 ms early */
}

void
api_open(int64_t deadline)
{
	const struct rmq_config config = connect_config(NULL);

	api_open_with(&config, deadline);
}

[[noreturn]] static void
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

/*
 * If a proxy decodes %2F, a request for virtual host "/" returns the rows of all virtual hosts, which can be filtered.
 * A request for "/prod" returns those of "prod", which is an error.
 */
bool
api_is_own_row(const char *resource, const json_t *row)
{
	const char *vhost = json_string_value(json_object_get(row, "vhost"));

	if (vhost == NULL)
		api_reject_reply(resource);
	if (strcmp(vhost, current_vhost()) == 0)
		return true;
	if (*current_vhost() == '\0')
		fail(resource, RMQ_PROTOCOL, "the name of the virtual host is empty");
	if (strcmp(current_vhost(), "/") != 0)
		fail(resource, RMQ_PROTOCOL, "the reply is about another virtual host; "
		    "a proxy must not decode %2F (in nginx, give proxy_pass no path)");
	return false;
}

/*
 * Turns an HTTP error into a message.  Since 4.2.9 and 4.3.3, RabbitMQ answers 404 instead of 401 for a virtual host in
 * which the user has no permissions.
 */
static void
explain(const struct api_request *r, long status, const char *reason, struct rmq_error *e)
{
	const char *vhost = current_vhost(), *colon = *reason != '\0' ? ": " : "";
	bool refused = status == HTTP_UNAUTHORIZED || status == HTTP_FORBIDDEN, own_vhost = r->vhost == NULL;

	if (strstr(reason, "Not management user") != NULL || strstr(reason, "Not administrator user") != NULL)
		rmq_fail(e, RMQ_DENIED, 0, "the user lacks the '%s' tag (see rabbitmqctl set_user_tags)",
		    own_vhost ? "management" : "administrator");
	else if (refused && own_vhost)
		rmq_fail(e, RMQ_DENIED, 0, "login or access to virtual host '%s' refused (HTTP %ld%s%s)", vhost, status,
		    colon, reason);
	else if (refused)
		rmq_fail(e, RMQ_DENIED, 0, "login refused (HTTP %ld%s%s)", status, colon, reason);
	else if (status == HTTP_NOT_FOUND && *reason != '\0' && own_vhost)
		rmq_fail(e, RMQ_DENIED, 0, "there is no virtual host '%s', the user has no permissions for it, or %s",
		    vhost, api_vhost_has_slash() ? "a proxy decodes the %2F in its name" : "the URL's path is wrong");
	else if (status == HTTP_TOO_MANY_REQUESTS)
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "the server limits the rate of requests (HTTP %ld)", status);
	else if (status == HTTP_HEADERS_TOO_LARGE)
		rmq_fail(e, RMQ_PROTOCOL, 0, "the token or password is too long for the server (HTTP %ld); "
		    "use one below 4 KB, or put another login into --management-url", status);
	else if (status / 100 == 3)
		rmq_fail(e, RMQ_PROTOCOL, 0, "redirects are not followed; give the final address to --management-url");
	else if (status / 100 == 5 || status == HTTP_REQUEST_TIMEOUT)
		rmq_fail(e, RMQ_UNAVAILABLE, 0, "the server reports an error (HTTP %ld%s%s)", status, colon, reason);
	else
		rmq_fail(e, RMQ_PROTOCOL, 0, "%s (HTTP %ld)", *reason != '\0' ? reason : not_the_api, status);
	e->code = *reason != '\0' ? (int)status : 0;
}

/*
 * Returns a request's time limit, which is long enough for one that starts just before the deadline.  It is never 0,
 * which libcurl takes for no limit.
 */
static int64_t
timeout_ms(const struct api_request *r)
{
	int64_t now = rmq_now(), left = api.deadline < 0 ? LINK_ONE_SHOT : api.deadline - now;
	int64_t end = loop_earlier(r->end != 0 ? r->end : -1, api.end != 0 ? api.end : -1);

	left = left < MIN_TIMEOUT_MS ? MIN_TIMEOUT_MS : left > MAX_TIMEOUT_MS ? MAX_TIMEOUT_MS : left;
	end = loop_earlier(end, now + left);
	return end > now ? end - now : 1;
}

static bool
is_read(const struct api_request *r)
{
	return strcmp(r->method, "GET") == 0;
}

/* A token is first sent as a bearer token, for the OAuth 2 backend, and after a 401 as a password, for the others. */
static bool
send_request(const struct api_request *r, const char *url, struct http_response *response, struct rmq_error *e)
{
	const struct endpoint *endpoint = &api.endpoints[api.current];
	int64_t connect_ms = loop_earlier(timeout_ms(r), api.config.first_limit > 0 ? api.config.first_limit : -1);
	struct http_request request = {
		.method = r->method,
		.body = r->body,
		.url = url,
		.connect_to = endpoint->uses_name ? endpoint->named_connect_to : endpoint->connect_to,
		.proxied = endpoint->proxied,
		.broker = endpoint->broker,
		.bearer = token_end(endpoint->broker->password) >= 0,
		.connect_timeout_ms = connect_ms / (int64_t)api.count + 1,
		.timeout_ms = is_read(r) ? timeout_ms(r) : WRITE_TIMEOUT_MS,
	};

	if (!http_send(&request, response, e))
		return false;
	if (!request.bearer || response->status != HTTP_UNAUTHORIZED)
		return true;
	request.bearer = false;
	return http_send(&request, response, e);
}

/* A write must get status 201 or 204, so that a web server that always answers 200 does not pass for the API. */
static json_t *
parse_reply(const struct api_request *r, const struct http_response *response, struct rmq_error *e)
{
	json_t *reply = reply_parse(response->body);
	long status = response->status;

	if (r->health_check && status == HTTP_UNAVAILABLE && reply != NULL)
		return reply;
	if (is_read(r) ? status == HTTP_OK && reply != NULL : status == HTTP_CREATED || status == HTTP_NO_CONTENT)
		return reply;
	if (strcmp(text_member(reply, "error"), "page_out_of_range") != 0)
		explain(r, status, text_member(reply, "reason"), e);
	json_decref(reply);
	return NULL;
}

static char *
make_url(const struct api_request *r, const char *base)
{
	const char *const segments[] = { r->vhost != NULL ? r->vhost : current_vhost(), r->name, NULL };
	struct text url;

	fprintf(text_open(&url), "%s/api/%s", base, r->resource);
	for (const char *const *segment = segments; *segment != NULL && *segment != api_no_vhost; segment++) {
		putc('/', url.out);
		urls_put_encoded(url.out, *segment);
	}
	if (r->suffix != NULL)
		fprintf(url.out, "/%s", r->suffix);
	if (r->query != NULL)
		fprintf(url.out, "?%s", r->query);
	return text_close(&url);
}

static bool
fetch(const struct api_request *r, struct http_response *response, struct rmq_error *e)
{
	const struct endpoint *endpoint = &api.endpoints[api.current];
	const char *base = endpoint->uses_name ? endpoint->named_url : endpoint->url;
	char *url = make_url(r, base);
	bool ok;

	*e = (struct rmq_error){ 0 };
	if (connect_verbose)
		tool_warn("%s %s%s", r->method, endpoint->label, url + strlen(base));
	ok = send_request(r, url, response, e);
	if (ok && response->status == HTTP_UNAUTHORIZED && api.has_answered && !r->privileged && renewal_refresh())
		ok = send_request(r, url, response, e);
	if (response->timed_out && api.limit_ms > 0 && api_is_past_deadline())
		snprintf(e->text, sizeof e->text, "the time limit of %g s has expired", (double)api.limit_ms / 1000);
	free(url);
	return ok;
}

static bool
is_temporary(const struct rmq_error *e)
{
	return e->status == RMQ_UNAVAILABLE || e->status == RMQ_NO_HOST;
}

/* The server name comes second, so that a certificate for the URL's own host is accepted too. */
static json_t *
ask_current(const struct api_request *r, struct rmq_error *e)
{
	struct endpoint *endpoint = &api.endpoints[api.current];
	struct http_response response;
	bool ok = fetch(r, &response, e);

	if (!ok && response.tls_failed && endpoint->named_url != NULL && !endpoint->uses_name) {
		struct rmq_error first = *e;

		endpoint->uses_name = true;
		endpoint->proxied = response.proxied;
		endpoint->uses_name = ok = fetch(r, &response, e);
		if (!ok && is_temporary(&first))
			*e = first;
	}
	return ok ? parse_reply(r, &response, e) : NULL;
}

bool
api_is_other_cluster(const char *name)
{
	const struct api_request request = { .method = "GET", .resource = "cluster-name", .vhost = api_no_vhost };
	struct rmq_error e;
	json_t *reply = ask_current(&request, &e);
	const char *api_name = text_member(reply, "name");
	bool other = *name != '\0' && *api_name != '\0' && strcmp(api_name, name) != 0;

	json_decref(reply);
	return other;
}

static json_t *
ask_any(const struct api_request *r, struct rmq_error *e)
{
	for (size_t tried = 1;; tried++) {
		json_t *reply = ask_current(r, e);

		if (!is_temporary(e) || tried == api.count || (r->end != 0 && rmq_now() >= r->end))
			return reply;
		api.current = (api.current + 1) % api.count;
	}
}

/* Returns the time at which retries end, or a negative number for no limit. */
static int64_t
retry_deadline(void)
{
	int64_t limit = api.config.first_limit;

	if (api.has_answered)
		limit = api.config.retry_limit != 0 ? api.config.retry_limit : RMQ_DEFAULT_RETRY_MS;
	return loop_earlier(api.deadline, limit < 0 ? -1 : rmq_now() + limit);
}

/*
 * A 404 after an earlier success is retried a few times, because a node that is stopping or starting knows no virtual
 * hosts for a moment.
 */
json_t *
api_send(const struct api_request *request, struct rmq_error *error)
{
	int64_t deadline = request->no_retry ? 0 : retry_deadline();
	int not_found_retries = is_read(request) && request->name != NULL ? 0 : NOT_FOUND_RETRIES;

	for (bool warned = false;; warned = true) {
		json_t *reply = ask_any(request, error);
		bool vanished = api.has_answered && error->status == RMQ_DENIED && error->code == HTTP_NOT_FOUND &&
		    not_found_retries-- > 0;

		api.has_answered = api.has_answered || error->status == RMQ_OK;
		if (!(is_temporary(error) || vanished) || (deadline >= 0 && rmq_now() + BACKOFF_MS >= deadline))
			return reply;
		if (!warned)
			tool_warn("cannot %s at %s: %s; trying again", request->action,
			    api.endpoints[api.current].label, error->text);
		if (poll(NULL, 0, BACKOFF_MS) == -1)
			return NULL;
	}
}

int
api_report(const struct api_request *request, const struct rmq_error *error)
{
	tool_warn("cannot %s at %s: %s", request->action, api.endpoints[api.current].label, error->text);
	return status_of(error->status);
}

json_t *
api_get(const char *resource, const char *query)
{
	char action[32];
	const struct api_request request = { .method = "GET", .resource = resource, .query = query, .action = action };
	struct rmq_error e;
	json_t *reply;

	snprintf(action, sizeof action, "list %s", resource);
	reply = api_send(&request, &e);
	if (e.status != RMQ_OK)
		fail(resource, e.status, e.text);
	return reply;
}

json_t *
api_find(const char *resource, const char *name, const char *query, int64_t limit_ms, struct rmq_error *error)
{
	char action[32];
	const struct api_request request = {
		.method = "GET", .resource = resource, .name = name, .query = query, .action = action,
		.no_retry = limit_ms != 0, .end = limit_ms != 0 ? rmq_now() + limit_ms : 0,
	};
	json_t *row;

	snprintf(action, sizeof action, "list %s", resource);
	row = api_send(&request, error);
	if (row != NULL && strcmp(text_member(row, "name"), name) == 0 &&
	    strcmp(text_member(row, "vhost"), current_vhost()) == 0)
		return row;
	json_decref(row);
	return NULL;
}

void
api_fail_if_unavailable(const char *resource, const struct rmq_error *error)
{
	if (is_temporary(error))
		fail(resource, error->status, error->text);
}
