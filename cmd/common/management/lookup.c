/* SPDX-License-Identifier: MIT */
/* See lookup.h. */

#include <stdlib.h>
#include <string.h>

#include "connect/urls.h"
#include "management/api.h"
#include "management/http.h"
#include "management/lookup.h"
#include "management/text.h"

static char	failure[1024] = "libcurl is not available";
static bool	has_asked, timed_out;

enum { REQUEST_MS = 5000 };

static json_t *
get(struct api_request request, json_type type)
{
	struct rmq_error error;
	json_t *reply;

	if (api_address_problem() != NULL) {
		strlcpy(failure, api_address_problem(), sizeof failure);
		return json_null();
	}
	timed_out = timed_out || (has_asked && api_is_past_deadline());
	has_asked = true;
	if (timed_out || !http_available())
		return json_null();
	request.method = "GET";
	request.no_retry = request.privileged = true;
	request.end = rmq_now() + REQUEST_MS;
	if ((reply = api_send(&request, &error)) != NULL && json_typeof(reply) == type)
		return reply;
	json_decref(reply);
	timed_out = rmq_now() >= request.end - 1 || api_is_past_deadline();
	snprintf(failure, sizeof failure, "%s: %s", api_address(),
	    error.code == HTTP_NOT_FOUND && request.name != NULL ?
	    "not found there, or the user has no permissions for the virtual host" :
	    error.status != RMQ_OK ? error.text : "unexpected reply");
	return error.code == HTTP_NOT_FOUND && type == JSON_OBJECT ? json_false() : json_null();
}

json_t *
lookup_row(const char *resource, const char *name, const char *query)
{
	json_t *row = get((struct api_request){ .resource = resource, .name = name, .query = query }, JSON_OBJECT);

	if (!json_is_object(row) || (strcmp(text_member(row, "name"), name) == 0 && api_is_own_row(resource, row)))
		return row;
	snprintf(failure, sizeof failure, "%s: unexpected reply", api_address());
	json_decref(row);
	return json_null();
}

json_t *
lookup_list(const char *resource, const char *name, const char *suffix)
{
	return get((struct api_request){ .resource = resource, .name = name, .suffix = suffix }, JSON_ARRAY);
}

json_t *
lookup_containing(const char *resource, const char *substring)
{
	struct text query;
	json_t *page, *rows;

	fprintf(text_open(&query), "page=1&page_size=%d&disable_stats=true&name=", LOOKUP_MAX_ROWS);
	urls_put_encoded(query.out, substring);
	page = get((struct api_request){ .resource = resource, .query = text_close(&query) }, JSON_OBJECT);
	rows = json_object_get(page, "items");
	rows = json_is_array(rows) ? json_incref(rows) : json_null();
	json_decref(page);
	free(query.data);
	return rows;
}

/* The object's name is passed as .vhost, because it takes the virtual host's place in the request's path. */
json_t *
lookup_global(const char *resource, const char *name, const char *query)
{
	const char *segment = name != NULL ? name : api_no_vhost;

	return get((struct api_request){ .resource = resource, .vhost = segment, .query = query }, JSON_OBJECT);
}

json_t *
lookup_health(const char *check)
{
	const struct api_request request = { .resource = "health/checks", .vhost = check, .health_check = true };

	return get(request, JSON_OBJECT);
}

bool
lookup_is_available(void)
{
	static json_t *page;

	if (page == NULL)
		page = get((struct api_request){ .resource = "exchanges",
		    .query = "page=1&page_size=1&disable_stats=true" }, JSON_OBJECT);
	return json_is_object(page);
}

const char *
lookup_failure(void)
{
	return failure;
}

bool
lookup_timed_out(void)
{
	return timed_out;
}
