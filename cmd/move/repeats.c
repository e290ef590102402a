/* SPDX-License-Identifier: MIT */
/* See repeats.h. */
#include <stdlib.h>

#include "move/repeats.h"
#include "tool/tool.h"

enum { MIN_WORDS = 1 << 15, MAX_WORDS = 1 << 20, MESSAGES_PER_WORD = 2, BITS_PER_MESSAGE = 5 };

/* Returns the Bloom filter's word for a text, and in *mask its bits, which all lie in that one word. */
static uint64_t *
locate(const struct repeats *r, struct rmq_bytes text, uint64_t *mask)
{
	uint64_t hash = rmq_hash_mix(rmq_hash(0, text));

	*mask = 0;
	for (int i = 0; i < BITS_PER_MESSAGE; i++, hash /= 64)
		*mask |= UINT64_C(1) << hash % 64;
	return &r->published[hash % r->words];
}

static bool
was_published(const struct repeats *r, struct rmq_bytes text)
{
	uint64_t mask, word;

	if (r->published == NULL)
		return false;
	word = *locate(r, text, &mask);
	return (word & mask) == mask;
}

static void
allocate(struct repeats *r)
{
	uint64_t words = MIN_WORDS + r->expected / MESSAGES_PER_WORD;

	r->words = words < MAX_WORDS ? (size_t)words : MAX_WORDS;
	r->published = tool_allocated(calloc(r->words, sizeof *r->published));
}

void
repeats_expect(struct repeats *r, uint64_t deliveries)
{
	r->expected += deliveries;
}

void
repeats_requeued(struct repeats *r)
{
	r->requeued = true;
}

void
repeats_remember(struct repeats *r, const struct rmq_message *copy)
{
	struct rmq_bytes id = copy->properties->message_id;
	uint64_t mask, *word;

	if (r->published == NULL)
		allocate(r);
	word = locate(r, id.len > 0 ? id : copy->body, &mask);
	*word |= mask;
}

static bool
has_published_id(const struct repeats *r, struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error;

	return rmq_decode_properties(mq, d, &p, &error) && p.message_id.len > 0 && was_published(r, p.message_id);
}

/* The body is looked up even if there is a message id, because a worker adds an id to a dead letter without one. */
bool
repeats_check(struct repeats *r, struct rmq *mq, const struct rmq_delivery *d)
{
	if (r->expected > 0 && !(r->requeued && has_published_id(r, mq, d))) {
		r->expected--;
		return false;
	}
	r->unexpected++;
	return was_published(r, d->body) || has_published_id(r, mq, d);
}

uint64_t
repeats_growth(const struct repeats *r, uint64_t ready)
{
	return r->unexpected + (ready > r->expected ? ready - r->expected : 0);
}

void
repeats_free(struct repeats *r)
{
	free(r->published);
}
