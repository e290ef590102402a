/* SPDX-License-Identifier: MIT */
/* See routing.h. */

#include <string.h>

#include "expect/routing.h"
#include "match/compare.h"
#include "message/name.h"

enum { MAX_WORDS = NAME_BYTES + 1 };

struct words {
	struct rmq_bytes items[MAX_WORDS];
	size_t		 count;
};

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

/* The empty key has no words. */
static void
split(struct rmq_bytes key, struct words *words)
{
	const char *text = key.data;
	size_t start = 0;

	words->count = 0;
	for (size_t i = 0; key.len > 0 && i <= key.len && words->count < MAX_WORDS; i++)
		if (i == key.len || text[i] == '.') {
			words->items[words->count++] = (struct rmq_bytes){ i - start, text + start };
			start = i + 1;
		}
}

static bool
is_wildcard(struct rmq_bytes word, char wildcard)
{
	return word.len == 1 && *(const char *)word.data == wildcard;
}

bool
routing_needs_patterns(const struct opt_list *keys)
{
	struct words words;

	for (size_t i = 0; i < keys->count; i++) {
		split(rmq_bytes(keys->items[i]), &words);
		for (size_t j = 0; j < words.count; j++)
			if (is_wildcard(words.items[j], '#') || is_wildcard(words.items[j], '*'))
				return true;
	}
	return keys->count == 0;
}

static bool
word_matches(struct rmq_bytes pattern, struct rmq_bytes word)
{
	return is_wildcard(pattern, '*') || (pattern.len == word.len && memcmp(pattern.data, word.data, word.len) == 0);
}

static bool
pattern_matches(const struct words *pattern, const struct words *key)
{
	bool covers[MAX_WORDS + 1] = { true };	/* the pattern so far matches this many words of the key */

	for (size_t i = 0; i < pattern->count; i++)
		if (is_wildcard(pattern->items[i], '#')) {
			for (size_t n = 1; n <= key->count; n++)
				covers[n] = covers[n] || covers[n - 1];
		} else {
			for (size_t n = key->count; n > 0; n--)
				covers[n] = covers[n - 1] && word_matches(pattern->items[i], key->items[n - 1]);
			covers[0] = false;
		}
	return covers[key->count];
}

bool
routing_matches(const struct opt_list *keys, struct rmq_bytes routing_key)
{
	struct words pattern, key;

	split(routing_key, &key);
	for (size_t i = 0; i < keys->count; i++) {
		split(rmq_bytes(keys->items[i]), &pattern);
		if (pattern_matches(&pattern, &key))
			return true;
	}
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
