/* SPDX-License-Identifier: MIT */
/*
 * The environment of a command.
 */
#include <assert.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "message/headers.h"
#include "message/trace.h"
#include "process/environ.h"
#include "process/urls.h"
#include "tool/tool.h"

extern char **environ;

enum { MOST_OURS = 27 };	/* variables */

static bool
omit(struct environ *e, const char *name)
{
	if (e->omitted.len > 0 && !rmq_buffer_add(&e->omitted, " ", 1))
		return false;
	return rmq_buffer_add(&e->omitted, name, strlen(name));
}

static bool
begin(struct environ *e, const char *name)
{
	return rmq_buffer_add(&e->text, name, strlen(name)) && rmq_buffer_add(&e->text, "=", 1);
}

static bool
end(struct environ *e)
{
	return rmq_buffer_add(&e->text, "", 1);
}

/* An absent value is no variable. */
static bool
add(struct environ *e, const char *name, struct rmq_bytes value)
{
	if (value.data == NULL)
		return true;
	if (value.len > ENVIRON_LONGEST || memchr(value.data, '\0', value.len) != NULL)
		return omit(e, name);
	return begin(e, name) && rmq_buffer_add(&e->text, value.data, value.len) && end(e);
}

static bool
add_number(struct environ *e, const char *name, uint64_t number)
{
	return begin(e, name) && rmq_buffer_add_decimal(&e->text, number) && end(e);
}

/* Not absent even if there is nothing in it. */
static struct rmq_bytes
present(struct rmq_bytes b)
{
	return b.data != NULL ? b : rmq_bytes("");
}

/* Which attempt at this message the command is, as far as anybody counted. */
unsigned
environ_attempt(const struct environ_source *from)
{
	const struct rmq_table *headers = from->properties->headers;
	int64_t before;

	if (from->attempt > 0)
		return from->attempt;
	before = headers_number(headers, "x-attempt", INT32_MAX);
	/* Since RabbitMQ 4.3, only this counts every requeue.  On a first delivery, it is from another queue. */
	if (before == -1 && from->delivery->redelivered)
		before = headers_number(headers, "x-acquired-count", INT32_MAX);
	if (before == -1)
		before = headers_number(headers, "x-delivery-count", INT32_MAX);
	if (before == -1)
		before = from->delivery->redelivered;
	return (unsigned)before + 1;
}

static bool
add_headers(struct environ *e, const struct rmq_table *headers)
{
	struct rmq_buffer json = { 0 };
	bool added;

	if (headers == NULL)
		return add(e, "AMQP_HEADERS", rmq_bytes("{}"));
	added = rmq_table_json(headers, &json) && add(e, "AMQP_HEADERS", (struct rmq_bytes){ json.len, json.data });
	rmq_buffer_free(&json);
	return added;
}

/* What is not as the W3C has it counts as not there. */
static bool
get_trace(const struct rmq_table *headers, const char *name, bool (*is_sound)(const char *), struct rmq_buffer *text)
{
	if (!rmq_table_get(headers, name, text) || !rmq_buffer_add(text, "", 1))
		return false;
	text->len--;
	return strlen(text->data) == text->len && is_sound(text->data);
}

/* https://www.w3.org/TR/trace-context/#traceparent-header */
static bool
add_trace(struct environ *e, const struct rmq_table *headers)
{
	struct rmq_buffer parent = { 0 }, state = { 0 };
	size_t before = e->text.len;
	bool added = true;

	if (headers != NULL && get_trace(headers, "traceparent", trace_is_parent, &parent))
		added = add(e, "TRACEPARENT", (struct rmq_bytes){ parent.len, parent.data });
	e->traced = e->text.len > before;
	if (added && e->traced && get_trace(headers, "tracestate", trace_is_state, &state))
		added = add(e, "TRACESTATE", (struct rmq_bytes){ state.len, state.data });
	rmq_buffer_free(&parent);
	rmq_buffer_free(&state);
	return added;
}

static bool
add_properties(struct environ *e, const struct rmq_properties *p)
{
	if (!add(e, "AMQP_MESSAGE_ID", p->message_id) || !add(e, "AMQP_CORRELATION_ID", p->correlation_id) ||
	    !add(e, "AMQP_REPLY_TO", p->reply_to) || !add(e, "AMQP_CONTENT_TYPE", p->content_type) ||
	    !add(e, "AMQP_CONTENT_ENCODING", p->content_encoding) || !add(e, "AMQP_TYPE", p->type) ||
	    !add(e, "AMQP_USER_ID", p->user_id) ||
	    !add(e, "AMQP_APP_ID", p->app_id) || !add(e, "AMQP_CLUSTER_ID", p->cluster_id))
		return false;
	if ((p->has & RMQ_HAS_PRIORITY) != 0 && !add_number(e, "AMQP_PRIORITY", p->priority))
		return false;
	if ((p->has & RMQ_HAS_DELIVERY_MODE) != 0 && !add_number(e, "AMQP_DELIVERY_MODE", p->delivery_mode))
		return false;
	if ((p->has & RMQ_HAS_TIMESTAMP) != 0 && !add_number(e, "AMQP_TIMESTAMP", p->timestamp))
		return false;
	return add_headers(e, p->headers) && add_trace(e, p->headers);
}

/* What the message had before it failed for the first time. */
static struct rmq_bytes
origin(const struct environ_source *from, const char *header, struct rmq_bytes now)
{
	struct rmq_bytes noted;

	return present(from->came_back && rmq_table_string(from->properties->headers, header, &noted) ? noted : now);
}

struct rmq_delivery
environ_original(const struct environ_source *from)
{
	struct rmq_delivery d = *from->delivery;

	d.exchange = origin(from, "x-origin-exchange", d.exchange);
	d.routing_key = origin(from, "x-origin-routing-key", d.routing_key);
	return d;
}

struct rmq_bytes
environ_expiration(const struct environ_source *from)
{
	struct rmq_bytes own = from->properties->expiration, noted = origin(from, "x-origin-expiration", own);

	return own.data == NULL && noted.len > 0 ? noted : own;
}

static bool
add_message(struct environ *e, const struct environ_source *from)
{
	const struct rmq_delivery d = environ_original(from);

	return add(e, "AMQP_ROUTING_KEY", d.routing_key) && add(e, "AMQP_EXCHANGE", d.exchange) &&
	    add(e, "AMQP_REDELIVERED", rmq_bytes(d.redelivered ? "1" : "0")) &&
	    add(e, "AMQP_EXPIRATION", environ_expiration(from)) &&
	    add_number(e, "AMQP_ATTEMPT", environ_attempt(from)) && add_properties(e, from->properties);
}

static bool
is(const char *var, const char *name)
{
	size_t len = strlen(name);

	return strncmp(var, name, len) == 0 && var[len] == '=';
}

static bool
is_any(const char *var, const char *const *names)
{
	while (*names != NULL && !is(var, *names))
		names++;
	return *names != NULL;
}

/* Also if the message lacks the property, as the command could not tell our value from the message's. */
static bool
describes_message(const char *var)
{
	static const char *const names[] = { "AMQP_QUEUE", "AMQP_EXCHANGE", "AMQP_ROUTING_KEY", "AMQP_REDELIVERED",
	    "AMQP_ATTEMPT", "AMQP_HEADERS", "AMQP_OMITTED", "AMQP_MESSAGE_ID", "AMQP_CORRELATION_ID", "AMQP_REPLY_TO",
	    "AMQP_CONTENT_TYPE", "AMQP_CONTENT_ENCODING", "AMQP_TYPE", "AMQP_EXPIRATION", "AMQP_USER_ID", "AMQP_APP_ID",
	    "AMQP_CLUSTER_ID", "AMQP_PRIORITY", "AMQP_DELIVERY_MODE", "AMQP_TIMESTAMP", NULL };

	return is_any(var, names);
}

/* The patterns see the name with a final "_".  Never add one: commands rely on what they inherit. */
static bool
suggests_secret(const char *var)
{
	static const char *const patterns[] = { "*URL_*", "*URLS_*", "*_URI_*", "*_URIS_*", "*_DSN_*", "*_CONN*STR*",
	    "*_PASS_*", "*PASSW*", "*PASSPHRASE*", "*_PW_*", "*PWD_*", "*SECRET*", "*TOKEN*", "*_JWT_*", "*_AUTH_*",
	    "*_CREDS_*", "*CREDENTIAL*", "*API*KEY*", "*ACCESS*KEY*", "*PRIVATE*KEY*", "*CLIENT*KEY*", "*TLS*KEY*",
	    "*SSL*KEY*", NULL };
	const char *url = strstr(var, "://");
	char name[256];

	snprintf(name, sizeof name, "%.*s_", (int)strcspn(var, "="), var);
	for (const char *const *pattern = patterns; *pattern != NULL; pattern++)
		if (fnmatch(*pattern, name, FNM_CASEFOLD) == 0)
			return true;
	return url != NULL && (strchr(url, '@') != NULL || strstr(url, "password=") != NULL);
}

static bool
is_withheld(const char *var)
{
	if (strncmp(var, "AMQP_", strlen("AMQP_")) != 0)
		return is_any(var, urls_variables);
	return describes_message(var) || suggests_secret(var) || is(var, urls_context_variable) ||
	    is(var, ENVIRON_WORKER_BROKER);
}

static bool
is_trace(const char *var)
{
	return is(var, "TRACEPARENT") || is(var, "TRACESTATE");
}

/* Once, because it does not change; the trace comes last.  What describes a job's own message is no user's setting. */
static bool
inherit(struct environ *e)
{
	bool is_job = getenv(ENVIRON_WORKER_BROKER) != NULL || getenv("AMQP_HEADERS") != NULL;
	size_t n = 0;

	while (environ[n] != NULL)
		n++;
	e->inherited = reallocarray(NULL, n + 1, sizeof *e->inherited);
	e->vars = reallocarray(NULL, n + MOST_OURS + 1, sizeof *e->vars);
	e->replaced = reallocarray(NULL, n + 1, sizeof *e->replaced);
	if (e->inherited == NULL || e->vars == NULL || e->replaced == NULL)
		return false;
	for (char **var = environ; *var != NULL; var++)
		if (!is_withheld(*var) && !is_trace(*var))
			e->inherited[e->ninherited++] = *var;
		else if (describes_message(*var) && !is_job)
			e->replaced[e->nreplaced++] = *var;
	e->ntraced = e->ninherited;
	for (char **var = environ; *var != NULL; var++)
		if (is_trace(*var))
			e->inherited[e->ntraced++] = *var;
	return true;
}

/* Of a message with a trace our own says nothing. */
static void
list(struct environ *e)
{
	size_t n = 0, inherited = e->traced ? e->ninherited : e->ntraced;

	for (size_t at = 0; at < e->text.len; at += strlen(e->text.data + at) + 1) {
		assert(n < MOST_OURS);
		e->vars[n++] = e->text.data + at;
	}
	memcpy(e->vars + n, e->inherited, inherited * sizeof *e->vars);
	e->vars[n + inherited] = NULL;
}

static void
warn_of_replaced(struct environ *e)
{
	for (size_t i = e->nreplaced; i-- > 0;) {
		const char *own = e->replaced[i];
		char **var = e->vars;

		while (*var != NULL && strcmp(*var, own) != 0)
			var++;
		if (*var != NULL)
			continue;
		tool_warn("warning: commands do not inherit %.*s, which describes their message; "
		    "give your setting another name", (int)strcspn(own, "="), own);
		e->replaced[i] = e->replaced[--e->nreplaced];
	}
}

static bool
add_connection(struct environ *e, environ_export *connection)
{
	if (connection == NULL)
		return true;
	for (const struct environ_variable *v = connection(); v->name != NULL; v++)
		if (!add(e, v->name, rmq_bytes(v->value)))
			return false;
	return true;
}

static bool
list_parameters(struct environ *e, const struct rmq_buffer *parameters)
{
	size_t size = e->ntraced + MOST_OURS + 1;

	for (char *p = parameters->data; p < parameters->data + parameters->len; p += strlen(p) + 1) {
		char **var = reallocarray(e->vars, ++size, sizeof *var);
		size_t len = strcspn(p, "=") + 1;

		if (var == NULL)
			return false;
		for (e->vars = var; *var != NULL && strncmp(*var, p, len) != 0; var++)
			continue;
		if (*var == NULL)
			var[1] = NULL;
		*var = p;
	}
	return true;
}

bool
environ_make(struct environ *e, const struct environ_source *from)
{
	struct rmq_bytes names;

	e->text.len = e->omitted.len = 0;
	e->traced = false;
	if (e->vars == NULL && !inherit(e))
		return false;
	if (!add(e, "AMQP_QUEUE", present(rmq_bytes(from->queue))) || !add_connection(e, from->connection) ||
	    !add(e, ENVIRON_WORKER_BROKER, rmq_bytes(from->broker)) ||
	    (from->delivery != NULL && !add_message(e, from)))
		return false;
	names = (struct rmq_bytes){ e->omitted.len, e->omitted.data };
	if (names.len > 0 && !add(e, "AMQP_OMITTED", names))
		return false;
	list(e);
	warn_of_replaced(e);
	return from->parameters == NULL || list_parameters(e, from->parameters);
}

void
environ_free(struct environ *e)
{
	free(e->vars);
	free(e->inherited);
	free(e->replaced);
	rmq_buffer_free(&e->text);
	rmq_buffer_free(&e->omitted);
	*e = (struct environ){ 0 };
}
