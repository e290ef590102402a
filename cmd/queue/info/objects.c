/* SPDX-License-Identifier: MIT */
/* See objects.h. */

#include <string.h>

#include <rmq.h>

#include "management/lookup.h"
#include "management/text.h"
#include "queue/info/objects.h"
#include "queue/statistics.h"

#define COUNTER_SAMPLES "msg_rates_age=30&msg_rates_incr=5"

static json_t	*queues, *exchanges, *bindings, *policies, *channels, *connections, *hidden_users;
static bool	 statistics_enabled;
static unsigned	 release;

static json_t *
cached(json_t **cache, const char *name, json_t *(*fetch)(const char *name))
{
	if (*cache == NULL)
		*cache = text_check(json_object());
	if (json_object_get(*cache, name) == NULL && json_object_set_new_nocheck(*cache, name,
	    *name == '\0' ? json_false() : json_object_size(*cache) < OBJECTS_MAX ? fetch(name) : json_null()) == -1)
		text_check(NULL);
	return json_object_get(*cache, name);
}

static json_t *
find_by_name(const json_t *rows, const char *name)
{
	json_t *row;
	size_t i;

	json_array_foreach(rows, i, row)
		if (strcmp(text_member(row, "name"), name) == 0)
			return row;
	return NULL;
}

/* Before a queue's first sample, only the reply without statistics can have its policy. */
static json_t *
fetch_queue(const char *name)
{
	json_t *row = lookup_row("queues", name, "lengths_age=40&lengths_incr=5&" COUNTER_SAMPLES), *plain;

	statistics_enabled = statistics_enabled || statistics_from_sample(row).sampled;
	if (!json_is_object(row) || json_object_get(row, "effective_policy_definition") != NULL)
		return row;
	plain = lookup_row("queues", name, "disable_stats=true");
	if (json_is_object(plain) && json_object_update_missing(row, plain) == -1)
		text_check(NULL);
	json_decref(plain);
	return row;
}

/* With its statistics disabled, RabbitMQ 3.10 fails to show a single exchange, but can list it. */
static json_t *
fetch_exchange(const char *name)
{
	json_t *rows, *row;

	if (statistics_enabled)
		return lookup_row("exchanges", name, NULL);
	rows = lookup_containing("exchanges", name);
	if ((row = json_incref(find_by_name(rows, name))) == NULL)
		row = json_is_array(rows) && json_array_size(rows) < LOOKUP_MAX_ROWS ? json_false() : json_null();
	json_decref(rows);
	return row;
}

static json_t *
fetch_bindings(const char *exchange)
{
	return lookup_list("exchanges", exchange, "bindings/source");
}

/* Lists all policies of the virtual host, because reading a single one would need the policymaker tag. */
static json_t *
fetch_policies(const char *resource)
{
	return lookup_list(resource, NULL, NULL);
}

static json_t *
fetch_channel(const char *name)
{
	return lookup_global("channels", name, COUNTER_SAMPLES);
}

static json_t *
fetch_connection(const char *name)
{
	return lookup_global("connections", name, NULL);
}

/* Reading another user's channel needs the monitoring tag.  The broker logs refusals, so each user is tried once. */
json_t *
objects_channel(const json_t *peer)
{
	const char *user = text_member(peer, "user"), *name = text_member(peer, "name");

	if (hidden_users == NULL)
		hidden_users = text_check(json_object());
	if (json_object_get(hidden_users, user) == NULL && json_is_null(cached(&channels, name, fetch_channel)))
		text_set(hidden_users, user, json_true());
	return json_object_get(channels, name) != NULL ? json_object_get(channels, name) : json_null();
}

bool
objects_skipped_channels(void)
{
	return json_object_size(channels) > OBJECTS_MAX;
}

json_t *
objects_connection(const json_t *peer)
{
	return json_is_null(objects_channel(peer)) ? json_null() :
	    cached(&connections, text_member(peer, "connection_name"), fetch_connection);
}

json_t *
objects_queue(const char *name)
{
	return cached(&queues, name, fetch_queue);
}

json_t *
objects_exchange(const char *name)
{
	return cached(&exchanges, name, fetch_exchange);
}

json_t *
objects_bindings(const char *source_exchange)
{
	return cached(&bindings, source_exchange, fetch_bindings);
}

json_t *
objects_policies(const char *resource)
{
	return cached(&policies, resource, fetch_policies);
}

json_t *
objects_policy_definition(const char *resource, const char *name)
{
	return json_object_get(find_by_name(objects_policies(resource), name), "definition");
}

void
objects_find_release(unsigned greeted, bool has_api)
{
	json_t *overview = greeted == 0 && has_api ?
	    lookup_global("overview", NULL, "disable_stats=true&columns=rabbitmq_version") : NULL;

	release = greeted != 0 ? greeted : rmq_parse_version(text_member(overview, "rabbitmq_version"));
	json_decref(overview);
}

unsigned
objects_release(void)
{
	return release;
}
