/* SPDX-License-Identifier: MIT */
/* See routes.h. */

#include <string.h>

#include "exchange/routes.h"
#include "management/api.h"
#include "management/lookup.h"
#include "management/pages.h"
#include "management/text.h"

#define BINDINGS_QUERY "sort=destination&columns=vhost,source,destination_type,destination,routing_key,arguments"

enum { FEW_EXCHANGES = 10 };	/* the most that get a request each */

static json_t *
arguments_of(const json_t *row)
{
	json_t *arguments = json_object_get(row, "arguments");

	return json_is_object(arguments) ? json_incref(arguments) : json_object();
}

static json_t *
to_exchange(const char *name, const json_t *row)
{
	return json_pack("{s:s,s:s,s:b,s:b,s:b,s:O?,s:o,s:[]}", "exchange", name, "type", text_member(row, "type"),
	    "durable", json_is_true(json_object_get(row, "durable")),
	    "auto_delete", json_is_true(json_object_get(row, "auto_delete")),
	    "internal", json_is_true(json_object_get(row, "internal")),
	    "policy", json_object_get(row, "policy"), "arguments", arguments_of(row), "bindings");
}

/* Returns the name of an exchange's alternate exchange, or NULL. */
static const char *
alternate_of(const json_t *exchange)
{
	const json_t *all = json_object_get(exchange, "bindings"), *end = json_array_get(all, json_array_size(all) - 1);

	return strcmp(text_member(end, "destination_type"), "alternate") == 0 ? text_member(end, "destination") : NULL;
}

static void
add_binding(json_t *exchange, const char *type, const char *destination, const json_t *row)
{
	json_t *binding = json_pack("{s:s,s:s,s:s,s:o}", "destination_type", type, "destination", destination,
	    "routing_key", text_member(row, "routing_key"), "arguments", arguments_of(row));
	json_t *bindings = json_object_get(exchange, "bindings");

	text_insert(bindings, json_array_size(bindings) - (alternate_of(exchange) != NULL), binding);
}

/*
 * Appends one exchange's bindings to `rows', and the exchanges to which they lead to the set `next', if there is one.
 * Fails for a name with a slash, as a proxy that decodes %2F could return another exchange's empty list.
 */
static bool
fetch_bindings_of(const char *name, json_t *rows, json_t *next)
{
	const struct api_request request = { .method = "GET", .resource = "exchanges", .suffix = "bindings/source",
	    .name = *name != '\0' ? name : "amq.default", .query = BINDINGS_QUERY, .no_retry = true };
	struct rmq_error error;
	json_t *reply = strchr(name, '/') == NULL ? api_send(&request, &error) : NULL, *row;
	bool ok = json_array_extend(rows, reply) == 0;
	size_t i;

	json_array_foreach(reply, i, row)
		if (next != NULL && strcmp(text_member(row, "destination_type"), "exchange") == 0)
			text_set(next, text_member(row, "destination"), json_true());
	json_decref(reply);
	return ok;
}

void
routes_add_bindings(json_t *exchanges, json_t *names, bool recursive)
{
	json_t *rows = text_check(json_array()), *row, *source;
	const char *name, *alternate;
	size_t i;

	json_object_foreach(names, name, row) {	/* also visits the names that are added meanwhile */
		if (json_object_size(names) > FEW_EXCHANGES || json_object_size(names) == json_object_size(exchanges) ||
		    !fetch_bindings_of(name, rows, recursive ? names : NULL)) {
			json_decref(rows);
			rows = api_get("bindings", BINDINGS_QUERY);	/* the API does not paginate them */
			break;
		}
		if (recursive && (alternate = alternate_of(json_object_get(exchanges, name))) != NULL)
			text_set(names, alternate, json_true());
	}
	json_decref(names);
	if (!json_is_array(rows))
		api_reject_reply("bindings");
	json_array_foreach(rows, i, row)
		if (api_is_own_row("bindings", row) &&
		    (source = json_object_get(exchanges, text_member(row, "source"))) != NULL)
			add_binding(source, text_member(row, "destination_type"), text_member(row, "destination"), row);
	json_decref(rows);
}

/* An empty alternate-exchange setting is ignored, because the default exchange routes nothing in that role. */
static void
add_alternate(json_t *exchange, const json_t *settings)
{
	const char *name = text_member(settings, "alternate-exchange");

	if (*name != '\0')
		add_binding(exchange, "alternate", name, NULL);
}

json_t *
routes_fetch(bool with_default)
{
	json_t *rows = pages_fetch("exchanges", "disable_stats=true", NULL), *row;
	json_t *exchanges = text_check(json_object()), *exchange;
	const char *name;

	json_object_foreach(rows, name, row)
		if (*name != '\0' || with_default)
			text_set(exchanges, name, to_exchange(name, row));
	json_decref(rows);
	json_object_foreach(exchanges, name, exchange)
		add_alternate(exchange, json_object_get(exchange, "arguments"));
	return exchanges;
}

/* Returns an object that maps each policy's name to its definition.  Sets `reason' to why a policy may be absent. */
static json_t *
fetch_policies(const char **reason)
{
	json_t *rows = lookup_list("policies", NULL, NULL), *policies = text_check(json_object()), *row;
	size_t i;

	*reason = json_is_array(rows) ? "the management API does not list it" : lookup_failure();
	json_array_foreach(rows, i, row)
		if (api_is_own_row("policies", row) && json_is_object(json_object_get(row, "definition")))
			text_set(policies, text_member(row, "name"), json_incref(json_object_get(row, "definition")));
	json_decref(rows);
	return policies;
}

/* An exchange's alternate-exchange argument overrides its policy, and the default exchange ignores both. */
void
routes_add_policies(json_t *exchanges)
{
	json_t *policies = NULL, *exchange;
	const char *name, *reason = NULL;

	json_object_foreach(exchanges, name, exchange) {
		const char *policy = text_member(exchange, "policy");

		if (*name == '\0' || *policy == '\0' ||
		    json_object_get(json_object_get(exchange, "arguments"), "alternate-exchange") != NULL)
			continue;
		if (policies == NULL)
			policies = fetch_policies(&reason);
		if (json_object_get(policies, policy) == NULL)
			text_set(exchange, "policy_error", json_string_nocheck(reason));
		add_alternate(exchange, json_object_get(policies, policy));
	}
	json_decref(policies);
}

char *
routes_arguments(const json_t *binding)
{
	const json_t *arguments = json_object_get(binding, "arguments");

	if (json_object_size(arguments) == 0)
		return NULL;
	return text_check(json_dumps(arguments, JSON_COMPACT | JSON_SORT_KEYS));
}
