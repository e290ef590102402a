/* SPDX-License-Identifier: MIT */
/* See records.h. */

#include <stdlib.h>

#include "publish/records.h"

enum { FIRST_SIZE = 64 };

static bool
grow(struct records *r, uint64_t oldest, uint64_t number)
{
	size_t size = r->size == 0 ? FIRST_SIZE : 2 * r->size;
	struct input_record *ring;

	while (number - oldest >= size)
		size *= 2;
	ring = calloc(size, sizeof *ring);
	if (ring == NULL)
		return false;
	for (; r->size > 0 && oldest < number; oldest++)
		ring[oldest & (size - 1)] = *records_at(r, oldest);
	free(r->ring);
	r->ring = ring;
	r->size = size;
	return true;
}

bool
records_put(struct records *r, uint64_t number, struct input_position end, uint64_t oldest)
{
	if (number - oldest >= r->size && !grow(r, oldest, number))
		return false;
	*records_at(r, number) = (struct input_record){ .end = end };
	return true;
}

struct input_record *
records_at(const struct records *r, uint64_t number)
{
	return &r->ring[number & (r->size - 1)];
}

void
records_free(struct records *r)
{
	free(r->ring);
	*r = (struct records){ 0 };
}
