/* SPDX-License-Identifier: MIT */
/* See prefetch.h. */
#include "consumer/prefetch.h"

void
prefetch_init(struct prefetch *p, const struct rmq_consumer *config)
{
	*p = (struct prefetch){ .initial = config->prefetch, .wanted = config->prefetch };
}

void
prefetch_want(struct prefetch *p, uint16_t count, size_t set_aside)
{
	if (p->initial == 0)
		return;
	p->wanted = count > 0 ? count : 1;
	p->set_aside = set_aside;
}

/* A prefetch above the initial one is used only if it is known that it can be lowered again. */
void
prefetch_first(struct prefetch *p, bool browses, bool isolates)
{
	p->current = browses || p->replace == REPLACE_WORKS || p->wanted < p->initial ? p->wanted : p->initial;
	if (isolates)
		p->current = 1;
	p->granted += p->current;
	p->after_loss &= p->current < p->initial;
}

bool
prefetch_recovers(const struct prefetch *p)
{
	return p->after_loss && p->current < p->wanted;
}

bool
prefetch_retries_now(const struct prefetch *p, const struct account *a)
{
	return prefetch_recovers(p) && a->unsettled == 0 &&
	    (p->replace == REPLACE_POSTPONED || p->replace == REPLACE_INACTIVE);
}

uint16_t
prefetch_next(const struct prefetch *p)
{
	return p->after_loss && p->replace != REPLACE_WORKS && p->wanted > p->initial ? p->initial : p->wanted;
}

void
prefetch_replaced(struct prefetch *p, uint16_t count, bool proven)
{
	p->replace = proven ? REPLACE_WORKS : REPLACE_UNTESTED;
	p->current = count;
	p->granted += count;
	p->after_loss &= count < p->initial;
}

void
prefetch_postpone(struct prefetch *p, int64_t until)
{
	p->replace = REPLACE_POSTPONED;
	p->poll_at = until;
}

void
prefetch_retry(struct prefetch *p)
{
	if (p->replace == REPLACE_POSTPONED)
		p->replace = REPLACE_UNTESTED;
}

void
prefetch_fix(struct prefetch *p, bool may_recover)
{
	p->replace = may_recover ? REPLACE_INACTIVE : REPLACE_NEVER;
}

void
prefetch_reset(struct prefetch *p, bool connection_lost)
{
	p->after_loss |= connection_lost;
	if (p->replace != REPLACE_WORKS)
		p->replace = REPLACE_UNTESTED;
	p->granted = p->set_aside = 0;
}

int64_t
prefetch_credit(const struct prefetch *p, const struct account *a)
{
	return p->current == 0 ? INT32_MAX : (int64_t)p->current - (int64_t)a->in_window;
}

/*
 * Whether the broker has sent far more than the prefetch allows.  Some excess is normal: older streams send whole
 * chunks, and a quorum queue that loses sight of the consumer's node takes its messages back and sends as many again.
 */
bool
prefetch_exceeded(const struct prefetch *p, const struct account *a, const struct rmq_delivery *d)
{
	enum { TIMES = 16, SLACK = 256, CHUNK = 65536 };
	size_t limit = TIMES * p->granted + SLACK;

	return p->current > 0 && a->unsettled >= limit &&
	    (a->unsettled >= limit + CHUNK || !rmq_has_header(d->properties, STREAM_OFFSET_ARGUMENT));
}

int64_t
prefetch_deadline(const struct prefetch *p, const struct account *a)
{
	bool saturated = prefetch_credit(p, a) <= 0;

	if (prefetch_retries_now(p, a))
		return 0;
	if (p->replace == REPLACE_NEVER || p->replace == REPLACE_INACTIVE ||
	    (p->wanted == p->current && !(saturated && a->unsettled < p->wanted + p->set_aside)))
		return NO_DEADLINE;
	if (p->replace != REPLACE_POSTPONED)
		return 0;
	return saturated ? p->poll_at : NO_DEADLINE;
}
