/* SPDX-License-Identifier: MIT */
/* See scan/transit.h. */
#include "scan/transit.h"

enum { REVIEW_MS = 1000 };

static bool
is_in_transit(const struct held_message *m)
{
	return m->exhausted && !m->written_ahead;
}

static void
write_ahead(struct held_message *m, void *transit)
{
	struct transit *t = transit;

	t->seen_tag = m->delivery.tag;
	if (is_in_transit(m))
		rescue_add(&t->file, t->mq, &m->delivery, m->queue);
}

static void
count(struct held_message *m, void *sum)
{
	*(size_t *)sum += is_in_transit(m);
}

/* A part of the messages is of little use, and takes the space that an exact backup may need. */
static void
write_new(struct transit *t)
{
	unsettled_each_after(t->unsettled, t->seen_tag, write_ahead, t);
	if (!rescue_commit(&t->file) && t->file.failed)
		rescue_remove(&t->file);
}

/* The old file is deleted only when the new one is synced. */
static void
review(struct transit *t)
{
	struct rescue old = t->file;
	size_t needed = 0;

	unsettled_each_after(t->unsettled, 0, count, &needed);
	if (2 * needed > old.saved)
		return;
	t->file = (struct rescue){ 0 };
	t->seen_tag = 0;
	write_new(t);
	rescue_remove(&old);
}

void
transit_sync(struct transit *t)
{
	if (t->file.saved > 0 && rmq_now() >= t->review_at) {
		review(t);
		t->review_at = rmq_now() + REVIEW_MS;
	}
	if (t->file.saved == 0)
		t->review_at = rmq_now() + REVIEW_MS;
	if (!t->file.failed)
		write_new(t);
}

void
transit_end(struct transit *t, bool stays)
{
	if (stays && t->file.saved > 0) {
		rescue_advise(&t->file, true);
		rescue_close(&t->file);
		t->file = (struct rescue){ 0 };
	}
	rescue_remove(&t->file);
	t->seen_tag = 0;
}
