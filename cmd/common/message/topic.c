/* SPDX-License-Identifier: MIT */
/* See topic.h. */

#include "message/topic.h"
#include "message/name.h"

enum { MAX_WORDS = NAME_BYTES + 1 };

struct words {
	struct rmq_bytes items[MAX_WORDS];
	size_t		 count;
};

/* Splits a routing key or pattern at its dots.  The empty key has no words. */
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
topic_has_wildcard(const char *pattern)
{
	struct words words;

	split(rmq_bytes(pattern), &words);
	for (size_t i = 0; i < words.count; i++)
		if (is_wildcard(words.items[i], '#') || is_wildcard(words.items[i], '*'))
			return true;
	return false;
}

static bool
compare_word(struct rmq_bytes word, enum topic_relation relation, struct rmq_bytes other)
{
	if (is_wildcard(word, '*'))
		return relation != TOPIC_COVERS || !is_wildcard(other, '#');
	return rmq_bytes_equal(word, other) || (relation == TOPIC_OVERLAPS && is_wildcard(other, '*'));
}

bool
topic_compare(const char *pattern, enum topic_relation relation, struct rmq_bytes other)
{
	bool fits[MAX_WORDS + 1] = { true };	/* fits[n]: the pattern so far matches the first n words of `other' */
	bool symmetric = relation == TOPIC_OVERLAPS;
	struct words left, right;

	split(rmq_bytes(pattern), &left);
	split(other, &right);
	for (size_t n = 0; symmetric && n < right.count && is_wildcard(right.items[n], '#'); n++)
		fits[n + 1] = true;
	for (size_t i = 0; i < left.count; i++) {
		bool any = is_wildcard(left.items[i], '#'), diagonal = fits[0];

		fits[0] = fits[0] && any;
		for (size_t n = 0; n < right.count; n++) {
			bool above = fits[n + 1];

			if (any || (symmetric && is_wildcard(right.items[n], '#')))
				fits[n + 1] = above || fits[n];
			else
				fits[n + 1] = diagonal && compare_word(left.items[i], relation, right.items[n]);
			diagonal = above;
		}
	}
	return fits[right.count];
}
