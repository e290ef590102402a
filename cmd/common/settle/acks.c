/* SPDX-License-Identifier: MIT */
/* See settle/acks.h. */
#include <stdlib.h>

#include <rmq_tuning.h>

#include "settle/acks.h"
#include "tool/tool.h"

enum { MAX_DELAY_MS = 3 };

void
acks_add(struct acks *acks, uint64_t tag)
{
	if (acks->count == acks->size) {
		acks->size = 2 * acks->size + 16;
		acks->tags = tool_allocated(reallocarray(acks->tags, acks->size, sizeof *acks->tags));
	}
	if (acks->count == 0)
		acks->deadline = rmq_now() + MAX_DELAY_MS;
	acks->unsorted |= acks->count > 0 && tag < acks->tags[acks->count - 1];
	acks->tags[acks->count++] = tag;
}

static int
compare(const void *a, const void *b)
{
	const uint64_t *x = a, *y = b;

	return *x < *y ? -1 : *x > *y;
}

void
acks_send(struct acks *acks, struct rmq *mq, size_t group)
{
	size_t span;

	if (acks->count == 0 || (acks->count < group && rmq_now() < acks->deadline))
		return;
	if (acks->unsorted)
		qsort(acks->tags, acks->count, sizeof *acks->tags, compare);
	if ((span = rmq_ack_span(mq, acks->tags, acks->count)) > 0)
		rmq_ack(mq, acks->tags[span - 1], span > 1);
	for (size_t i = span; i < acks->count; i++)
		rmq_ack(mq, acks->tags[i], false);
	acks->count = 0;
	acks->unsorted = false;
}

int64_t
acks_deadline(const struct acks *acks)
{
	return acks->count > 0 ? acks->deadline : -1;
}

void
acks_clear(struct acks *acks)
{
	free(acks->tags);
	*acks = (struct acks){ 0 };
}
