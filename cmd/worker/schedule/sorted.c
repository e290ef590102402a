/* SPDX-License-Identifier: MIT */
/* See worker/schedule/sorted.h. */
#include "worker/schedule/sorted.h"

static int
compare(const struct task *a, const struct task *b)
{
	if (a->place.rank != b->place.rank)
		return a->place.rank < b->place.rank ? -1 : 1;
	return a->place.sequence < b->place.sequence ? -1 : a->place.sequence > b->place.sequence;
}

/* RB_GENERATE_STATIC needs __unused, which libbsd does not define. */
/* NOLINTNEXTLINE(readability-function-size,clang-analyzer-core.NullDereference): the code is that of tree(3) */
RB_GENERATE_INTERNAL(sorted, task, place.node, compare, __attribute__((unused)) static)

void
sorted_insert(struct sorted *set, struct task *t, int64_t rank)
{
	t->place.rank = rank;
	RB_INSERT(sorted, set, t);
}

void
sorted_remove(struct sorted *set, struct task *t)
{
	RB_REMOVE(sorted, set, t);
}

struct task *
sorted_first(const struct sorted *set)
{
	struct sorted head = *set;	/* RB_MIN takes no const */

	return RB_MIN(sorted, &head);
}

struct task *
sorted_next(struct task *t)
{
	return RB_NEXT(sorted, NULL, t);
}
