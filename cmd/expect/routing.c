/* SPDX-License-Identifier: MIT */
/* See routing.h. */

#include <string.h>

#include "expect/routing.h"
#include "message/binding_key.h"
#include "message/name.h"
#include "message/topic.h"
#include "tool/glob.h"

enum routing
routing_of_type(const char *type)
{
	if (type == NULL)
		return ROUTING_UNKNOWN;
	if (strcmp(type, "fanout") == 0 || strcmp(type, "headers") == 0)
		return ROUTING_IGNORES_KEYS;
	return strcmp(type, "direct") == 0 ? ROUTING_EXACT : ROUTING_BY_BROKER;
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

const char *
routing_find_glob(const struct opt_list *keys)
{
	for (size_t i = 0; i < keys->count; i++)
		if (binding_key_is_glob(keys->items[i]))
			return keys->items[i];
	return NULL;
}

bool
routing_matches_as_glob(const struct opt_list *keys, struct rmq_bytes routing_key)
{
	char glob[NAME_BYTES + 1];

	for (size_t i = 0; i < keys->count; i++) {
		if (!binding_key_is_glob(keys->items[i]))
			continue;
		strlcpy(glob, keys->items[i], sizeof glob);
		for (char *hash = glob; (hash = strchr(hash, '#')) != NULL;)
			*hash = '*';
		if (glob_matches(routing_key, glob))
			return true;
	}
	return false;
}
