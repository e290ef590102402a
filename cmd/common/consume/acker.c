/* SPDX-License-Identifier: MIT */
/* See acker.h. */
#include "consume/acker.h"

enum { DELAY_MS = 100, GROUP_MS = 10 };

void
acker_printed(struct acker *a, uint64_t tag)
{
	a->printed = tag;
}

/*
 * Each acknowledgement brings another delivery.  Those beyond --count would be requeued, which a quorum queue counts
 * and may do out of order, so the last acknowledgements are delayed briefly.
 */
static uint64_t
limit_by_count(struct acker *a, const struct acker_facts *f)
{
	uint64_t final_tag = a->printed + ((uint64_t)f->count - f->taken);
	int64_t until = a->delay_until;

	a->delay_until = -1;
	if (f->count < 0 || f->settled + f->prefetch <= final_tag || (until >= 0 && f->now >= until))
		return f->settled;
	a->delay_until = until >= 0 ? until : f->now + DELAY_MS;
	return (uint64_t)f->count <= f->prefetch || final_tag - f->prefetch < a->acked ? a->acked :
	    final_tag - f->prefetch;
}

/* Acks are briefly held back and combined: each frees room for deliveries, and small batches cost the broker more. */
uint64_t
acker_decide(struct acker *a, const struct acker_facts *f)
{
	uint64_t tag;

	a->group_until = -1;
	if (f->settled == a->acked) {
		a->delay_until = -1;
		return 0;
	}
	if (a->delay_until < 0 && f->settled - a->acked < f->group && f->now < a->acked_at + GROUP_MS) {
		a->group_until = a->acked_at + GROUP_MS;
		return 0;
	}
	if ((tag = limit_by_count(a, f)) == a->acked)
		return 0;
	a->acked = tag;
	a->acked_at = f->now;
	return tag;
}
