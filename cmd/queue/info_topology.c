/* SPDX-License-Identifier: MIT */
/* queue info: what a queue is connected to */

#include <string.h>

#include <rmq.h>

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info.h"

enum { MAX_NAMED_CONSUMERS = 100 };	/* each name takes a request */

/* Without the implicit binding to the default exchange. */
static json_t *
fetch_bindings(const char *queue)
{
	json_t *rows = lookup_list("queues", queue, "bindings"), *row;
	json_t *bindings = json_is_array(rows) ? json_array() : json_null();
	size_t i;

	json_array_foreach(rows, i, row)
		if (*text_member(row, "source") != '\0')
			text_append(bindings, json_pack("{s:s,s:s,s:O?}", "exchange", text_member(row, "source"),
			    "routing_key", text_member(row, "routing_key"),
			    "arguments", json_object_get(row, "arguments")));
	json_decref(rows);
	return bindings;
}

/* Only its own user, and one with the monitoring tag, may read the name that a client gave to its connection. */
static json_t *
describe_consumer(const json_t *details, bool with_name)
{
	const json_t *channel = json_object_get(details, "channel_details");
	const char *id = text_member(channel, "connection_name");
	json_t *connection = with_name && *id != '\0' ? lookup_connection(id) : NULL, *consumer;
	json_t *properties = json_object_get(connection, "client_properties");
	json_t *name = json_object_get(properties, "connection_name");

	consumer = json_pack("{s:O?,s:O?,s:O?,s:O?,s:O?,s:O?,s:O?}",
	    "connection_name", name == NULL && properties != NULL ? json_false() : name,
	    "host", json_object_get(channel, "peer_host"), "port", json_object_get(channel, "peer_port"),
	    "user", json_object_get(channel, "user"), "prefetch", json_object_get(details, "prefetch_count"),
	    "acknowledges", json_object_get(details, "ack_required"),
	    "standby", json_boolean(json_is_false(json_object_get(details, "active"))));
	json_decref(connection);
	return consumer;
}

/* The count is newer than the details. */
static json_t *
fetch_consumers(const json_t *row, const json_t *count)
{
	json_t *all = json_object_get(row, "consumer_details"), *consumers, *details;
	size_t i;

	if (json_is_integer(count) && json_integer_value(count) == 0)
		return json_array();
	consumers = json_array_size(all) > 0 ? json_array() : json_null();
	json_array_foreach(all, i, details)
		text_append(consumers, describe_consumer(details, i < MAX_NAMED_CONSUMERS));
	return consumers;
}

/* With its statistics disabled, RabbitMQ 3.10 fails to show a single exchange, but can list it. */
static json_t *
fetch_exchange(const char *name)
{
	json_t *rows = lookup_containing("exchanges", name), *row;
	json_t *exchange = json_is_array(rows) && json_array_size(rows) < LOOKUP_MAX_ROWS ? json_false() : json_null();
	size_t i;

	json_array_foreach(rows, i, row)
		if (strcmp(text_member(row, "name"), name) == 0)
			exchange = json_incref(row);
	json_decref(rows);
	return exchange;
}

static json_t *
destination(const char *type, const char *name)
{
	return json_pack("{s:s,s:s}", "type", type, "name", name);
}

/* Without a key of their own, the destination differs from message to message. */
static json_t *
default_destinations(const char *key)
{
	json_t *row = key != NULL ? lookup_row("queues", key, "disable_stats=true") : json_null();
	json_t *found = json_is_null(row) ? json_null() : json_array();

	if (json_is_object(row))
		text_append(found, destination("queue", key));
	json_decref(row);
	return found;
}

/* Only a binding whose key is literal can be ruled out. */
static bool
may_match(const char *type, const char *pattern, const char *key)
{
	bool literal = strcmp(type, "direct") == 0 || (strcmp(type, "topic") == 0 && strpbrk(pattern, "*#") == NULL);

	return key == NULL || !literal || strcmp(pattern, key) == 0;
}

static const char *
alternate_of(const json_t *exchange, const json_t *policy)
{
	const char *name = text_member(json_object_get(exchange, "arguments"), "alternate-exchange");

	return *name != '\0' ? name : text_member(json_object_get(policy, "definition"), "alternate-exchange");
}

static json_t *
bound_destinations(const json_t *exchange, const char *key)
{
	json_t *rows = lookup_list("exchanges", text_member(exchange, "name"), "bindings/source"), *row;
	json_t *found = json_is_array(rows) ? json_array() : json_null(), *policy = NULL;
	size_t i;

	json_array_foreach(rows, i, row)
		if (may_match(text_member(exchange, "type"), text_member(row, "routing_key"), key))
			text_append(found,
			    destination(text_member(row, "destination_type"), text_member(row, "destination")));
	json_decref(rows);
	if (json_is_null(found) || json_array_size(found) > 0)
		return found;
	if (*text_member(exchange, "policy") != '\0')
		policy = lookup_row("policies", text_member(exchange, "policy"), NULL);
	if (*alternate_of(exchange, policy) != '\0') {
		text_append(found, destination("alternate", alternate_of(exchange, policy)));
	} else if (json_is_null(policy)) {
		json_decref(found);
		found = json_null();
	}
	json_decref(policy);
	return found;
}

static json_t *
fetch_dead_letters(const json_t *report)
{
	const char *name = json_string_value(info_setting(report, "dead-letter-exchange"));
	const char *key = json_string_value(info_setting(report, "dead-letter-routing-key"));
	json_t *exchange, *route;

	if (name == NULL)
		return json_is_null(json_object_get(report, "policy")) ? json_null() : json_false();
	exchange = *name != '\0' ? fetch_exchange(name) : json_true();
	route = json_pack("{s:s,s:o,s:o,s:o}", "exchange", name,
	    "routing_key", key != NULL ? json_string(key) : json_false(),
	    "exists", json_is_object(exchange) ? json_true() : exchange,
	    "destinations", json_is_object(exchange) ? bound_destinations(exchange, key) :
	    *name == '\0' ? default_destinations(key) : json_is_false(exchange) ? json_array() : json_null());
	json_decref(exchange);
	return route;
}

/* A return exchange exists only while it is bound to its queue. */
static json_t *
fetch_return_exchange(const char *queue, const json_t *bindings)
{
	json_t *binding, *exchange, *policy, *result;
	size_t i, len = strlen(queue);

	json_array_foreach(bindings, i, binding) {
		const char *name = text_member(binding, "exchange");

		if (strncmp(name, queue, len) != 0 || strcmp(name + len, RMQ_RETURN_SUFFIX) != 0)
			continue;
		exchange = fetch_exchange(name);
		policy = json_object_get(exchange, "policy");
		result = json_pack("{s:s,s:O}", "exchange", name, "policy",
		    json_is_string(policy) ? policy : json_is_object(exchange) ? json_false() : json_null());
		json_decref(exchange);
		return result;
	}
	return json_is_array(bindings) ? json_false() : json_null();
}

void
info_add_topology(json_t *report, const json_t *row)
{
	const char *queue = text_member(report, "queue");
	json_t *bindings = json_is_object(row) ? fetch_bindings(queue) : json_null();

	text_set(report, "bindings", bindings);
	text_set(report, "dead_letters", fetch_dead_letters(report));
	text_set(report, "return_exchange", fetch_return_exchange(queue, bindings));
	text_set(report, "consumer_details", fetch_consumers(row, json_object_get(report, "consumers")));
}
