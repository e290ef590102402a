/* SPDX-License-Identifier: MIT */
/* See routing.h. */

#include <string.h>

#include "expect/routing.h"
#include "match/compare.h"
#include "message/name.h"
#include "message/topic.h"

enum routing
routing_of_exchange(const char *name, const char *type)
{
	static const struct {
		const char	*predefined, *type;
		enum routing	 routing;
	} types[] = {
		{ "amq.direct", "direct", ROUTING_EXACT },
		{ "amq.fanout", "fanout", ROUTING_IGNORES_KEYS },
		{ "amq.headers", "headers", ROUTING_IGNORES_KEYS },
		{ "amq.match", "headers", ROUTING_IGNORES_KEYS },
		{ "amq.topic", "topic", ROUTING_BY_BROKER },
		{ "amq.rabbitmq.trace", "topic", ROUTING_BY_BROKER },
		{ "amq.rabbitmq.log", "topic", ROUTING_BY_BROKER },
		{ "amq.rabbitmq.event", "topic", ROUTING_BY_BROKER },
	};

	for (size_t i = 0; i < sizeof types / sizeof *types; i++)
		if (strcmp(name, types[i].predefined) == 0 || (type != NULL && strcmp(type, types[i].type) == 0))
			return types[i].routing;
	return type != NULL ? ROUTING_BY_BROKER : ROUTING_UNKNOWN;
}

bool
routing_needs_patterns(const struct opt_list *keys)
{
	for (size_t i = 0; i < keys->count; i++)
		if (topic_has_wildcard(keys->items[i]))
			return true;
	return keys->count == 0;
}

bool
routing_matches(const struct opt_list *keys, struct rmq_bytes routing_key)
{
	for (size_t i = 0; i < keys->count; i++)
		if (topic_compare(keys->items[i], TOPIC_MATCHES, routing_key))
			return true;
	return keys->count == 0;
}

static bool
is_glob(const char *key)
{
	for (const char *at = key; (at = strpbrk(at, "*#")) != NULL; at++)
		if ((at > key && at[-1] != '.') || (at[1] != '\0' && at[1] != '.'))
			return true;
	return false;
}

const char *
routing_find_glob(const struct opt_list *keys)
{
	for (size_t i = 0; i < keys->count; i++)
		if (is_glob(keys->items[i]))
			return keys->items[i];
	return NULL;
}

bool
routing_matches_as_glob(const struct opt_list *keys, struct rmq_bytes routing_key)
{
	char glob[NAME_BYTES + 1];

	for (size_t i = 0; i < keys->count; i++) {
		if (!is_glob(keys->items[i]))
			continue;
		strlcpy(glob, keys->items[i], sizeof glob);
		for (char *hash = glob; (hash = strchr(hash, '#')) != NULL;)
			*hash = '*';
		if (compare_glob(routing_key, glob))
			return true;
	}
	return false;
}
