/* SPDX-License-Identifier: MIT */
/* See routes.h. */

#include "exchange/routes.h"
#include "management/api.h"
#include "management/lookup.h"
#include "management/pages.h"
#include "management/text.h"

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

static void
add_binding(json_t *exchange, const char *type, const char *destination, const json_t *row)
{
	json_t *binding = json_pack("{s:s,s:s,s:s,s:o}", "destination_type", type, "destination", destination,
	    "routing_key", text_member(row, "routing_key"), "arguments", arguments_of(row));

	if (json_array_append_new(json_object_get(exchange, "bindings"), binding) == -1)
		text_check(NULL);
}

/* All bindings are fetched in one request, because the API does not paginate them. */
static void
add_bindings(json_t *exchanges)
{
	json_t *rows = api_get("bindings",
	    "sort=destination&columns=vhost,source,destination_type,destination,routing_key,arguments");
	json_t *row, *source;
	size_t i;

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
	add_bindings(exchanges);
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
