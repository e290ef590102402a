/* SPDX-License-Identifier: MIT */
/* queue info: the keys that a queue's dead letters can have, and the route of each */

#include <string.h>

#include "management/text.h"
#include "message/topic.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/info/walk.h"

enum { MAX_COMPARISONS = 200000 };

static const struct walk_key any_key = { "#", true };

static struct walk_key
key_admitted_by(const json_t *binding)
{
	const char *type = text_member(objects_exchange(text_member(binding, "exchange")), "type");
	const char *key = text_member(binding, "routing_key");

	if (strcmp(type, "topic") == 0)
		return (struct walk_key){ key, topic_has_wildcard(key) };
	return strcmp(type, "direct") == 0 ? (struct walk_key){ key, false } : any_key;
}

/* Returns an object's values as an array, and releases the object. */
static json_t *
values_of(json_t *object)
{
	json_t *values = text_check(json_array());

	for (void *i = json_object_iter(object); i != NULL; i = json_object_iter_next(object, i))
		text_append(values, json_incref(json_object_iter_value(i)));
	json_decref(object);
	return values;
}

static void
add_route(json_t *routes, struct walk walk, struct walk_key key, bool expected)
{
	char id[1024];
	json_t *route;

	snprintf(id, sizeof id, "%d%s", key.is_pattern, key.text);
	if (json_object_get(routes, id) != NULL)
		return;
	route = dlx_result_json(walk_dead_letter(walk, key));
	text_set(route, "routing_key", json_string(key.text));
	text_set(route, "pattern", json_boolean(key.is_pattern));
	walk.destinations = NULL;
	walk.follow_ttl = true;
	text_set(route, "after_rejection", dlx_result_json(walk_dead_letter(walk, key)));
	walk.rejected = false;
	text_set(route, "after_limit", dlx_result_json(walk_dead_letter(walk, key)));
	text_set(route, "expected", json_boolean(expected));
	text_set(routes, id, route);
}

/*
 * Finds a route for each routing key that dead letters can have.  Without a dead-letter key, a message keeps the key
 * with which it came through a binding or the default exchange.
 */
static json_t *
find_routes(const json_t *report, const char *key, bool unbound, json_t *destinations)
{
	long budget = MAX_COMPARISONS;
	const struct walk walk = { report, .rejected = true, .destinations = destinations, .budget = &budget };
	const json_t *bindings = key == NULL ? json_object_get(report, "bindings") : NULL, *binding;
	json_t *routes = text_check(json_object());
	size_t i;

	if (json_is_null(bindings))
		add_route(routes, walk, any_key, true);
	json_array_foreach(bindings, i, binding)
		add_route(routes, walk, key_admitted_by(binding), true);
	add_route(routes, walk, (struct walk_key){ key != NULL ? key : text_member(report, "queue"), false },
	    key != NULL || unbound);
	return values_of(routes);
}

static const char *
common_outcome(const json_t *routes)
{
	const char *outcome = text_member(json_array_get(routes, 0), "outcome");
	const json_t *route;
	size_t i;

	json_array_foreach(routes, i, route)
		if (strcmp(text_member(route, "outcome"), outcome) != 0)
			return "depends";
	return outcome;
}

static json_t *
describe_bindings(const char *exchange)
{
	const json_t *rows = json_is_false(objects_exchange(exchange)) ? NULL : objects_bindings(exchange), *row;
	json_t *bindings = json_is_null(rows) ? json_null() : json_array();
	size_t i;

	json_array_foreach(rows, i, row)
		text_append(bindings, walk_destination(text_member(row, "destination_type"),
		    text_member(row, "destination"), text_member(row, "routing_key")));
	return bindings;
}

static json_t *
describe(const json_t *report, const char *name, const char *key, bool unbound)
{
	json_t *exchange = *name != '\0' ? objects_exchange(name) : json_true();
	json_t *destinations = text_check(json_object()), *routes = find_routes(report, key, unbound, destinations);
	const char *outcome = common_outcome(routes);

	destinations = values_of(destinations);
	if ((*name == '\0' && key == NULL) ||
	    (json_array_size(destinations) == 0 && !json_is_false(exchange) && strcmp(outcome, "unchecked") == 0)) {
		json_decref(destinations);
		destinations = json_null();
	}
	return json_pack("{s:s,s:o,s:O,s:o,s:o,s:s,s:o}", "exchange", name,
	    "routing_key", key != NULL ? json_string(key) : json_false(),
	    "exists", json_is_object(exchange) ? json_true() : exchange, "destinations", destinations,
	    "bindings", describe_bindings(name), "outcome", outcome, "routes", routes);
}

void
info_add_dead_letters(json_t *report, bool unbound)
{
	const char *exchange = json_string_value(info_setting(report, "dead-letter-exchange"));
	const char *key = json_string_value(info_setting(report, "dead-letter-routing-key"));
	json_t *none = json_is_null(json_object_get(report, "policy")) ? json_null() : json_false();

	text_set(report, "dead_letters",
	    exchange != NULL && !info_has_type(report, "stream") ? describe(report, exchange, key, unbound) : none);
}
