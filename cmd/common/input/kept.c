/* SPDX-License-Identifier: MIT */
/* See kept.h. */

#include <stdlib.h>
#include <string.h>

#include "input/kept.h"

/* A record from OWN_BLOCK bytes on gets a block of its own size, so that little of a shared block stays unused. */
enum { SHARED_BLOCK = 32 << 10, OWN_BLOCK = SHARED_BLOCK / 8 };

struct kept_block {
	struct kept_block *next;
	size_t		 len, size;
	char		 data[];
};

static bool
add_block(struct kept *k, size_t size)
{
	struct kept_block *b = malloc(sizeof *b + size);

	if (b == NULL)
		return false;
	*b = (struct kept_block){ .size = size };
	*(k->last != NULL ? &k->last->next : &k->first) = b;
	k->last = b;
	return true;
}

bool
kept_add(struct kept *k, struct rmq_bytes record, struct rmq_bytes delimiter)
{
	size_t len = record.len + delimiter.len;
	char *to;

	if ((k->last == NULL || len > k->last->size - k->last->len) &&
	    !add_block(k, len >= OWN_BLOCK ? len : SHARED_BLOCK))
		return false;
	to = k->last->data + k->last->len;
	memcpy(to, record.data, record.len);
	memcpy(to + record.len, delimiter.data, delimiter.len);
	k->last->len += len;
	k->end += len;
	return true;
}

struct rmq_bytes
kept_get(const struct kept *k, uint64_t start, uint64_t end)
{
	const struct kept_block *b = k->first;
	uint64_t at = start - k->start;

	for (; at >= b->len; b = b->next)
		at -= b->len;
	return (struct rmq_bytes){ (size_t)(end - start), b->data + at };
}

void
kept_forget(struct kept *k, uint64_t before)
{
	struct kept_block *b;

	while ((b = k->first) != NULL && k->start + b->len <= before) {
		k->start += b->len;
		k->first = b->next;
		free(b);
	}
	if (k->first == NULL)
		k->last = NULL;
}
