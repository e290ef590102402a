/* SPDX-License-Identifier: MIT */
/* See trickle.h. */

#include "output/trickle.h"

enum { MAX_MESSAGES = 100, MAX_WAIT_MS = 500 };

void
trickle_start(struct trickle *t)
{
	*t = (struct trickle){ .active = true, .left_ms = MAX_WAIT_MS };
}

void
trickle_end(struct trickle *t)
{
	*t = (struct trickle){ 0 };
}

void
trickle_update(struct trickle *t, uint64_t messages, bool waiting, int64_t now)
{
	if (t->waiting)
		t->left_ms -= now - t->updated_at;
	t->waiting = waiting;
	t->updated_at = now;
	if (messages >= MAX_MESSAGES || t->left_ms <= 0)
		trickle_end(t);
}

int64_t
trickle_deadline(const struct trickle *t)
{
	return t->waiting ? t->updated_at + t->left_ms : -1;
}
