/* SPDX-License-Identifier: MIT */
/* See repeats.h. */
#include <stdlib.h>

#include "move/repeats.h"
#include "tool/tool.h"

enum { FILTER_BITS = 1 << 21, HASHED_BYTES = 512 };

/* FNV-1a over the length and the first bytes. */
static uint32_t
bit_of(struct rmq_bytes text)
{
	const unsigned char *bytes = text.data;
	uint32_t hash = 2166136261U + (uint32_t)text.len;

	for (size_t i = 0; i < text.len && i < HASHED_BYTES; i++)
		hash = (hash ^ bytes[i]) * 16777619U;
	return hash % FILTER_BITS;
}

static bool
was_published(const struct repeats *r, struct rmq_bytes text)
{
	uint32_t bit = bit_of(text);

	return r->published != NULL && (r->published[bit / 8] >> bit % 8 & 1) != 0;
}

void
repeats_expect(struct repeats *r, uint64_t deliveries)
{
	r->expected += deliveries;
}

void
repeats_remember(struct repeats *r, const struct rmq_message *copy)
{
	struct rmq_bytes id = copy->properties->message_id;
	uint32_t bit = bit_of(id.len > 0 ? id : copy->body);

	if (r->published == NULL && (r->published = calloc(FILTER_BITS / 8, 1)) == NULL)
		tool_fail(EX_OSERR, "cannot move a message: out of memory");
	r->published[bit / 8] |= (unsigned char)(1U << bit % 8);
}

/* The body is looked up even if there is an id: a worker adds one to a dead letter that has none. */
bool
repeats_check(struct repeats *r, struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error;

	if (r->expected > 0) {
		r->expected--;
		return false;
	}
	return was_published(r, d->body) ||
	    (rmq_decode_properties(mq, d, &p, &error) && p.message_id.len > 0 && was_published(r, p.message_id));
}

void
repeats_free(struct repeats *r)
{
	free(r->published);
}
