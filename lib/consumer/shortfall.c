/* SPDX-License-Identifier: MIT */
/* See shortfall.h. */
#include <sys/param.h>

#include "consumer/shortfall.h"

void
shortfall_expect(struct shortfall *s, uint32_t messages)
{
	s->expected = MAX(s->expected, messages);
}

void
shortfall_delivered(struct shortfall *s)
{
	*s = (struct shortfall){ .expected = MAX(s->expected, s->received + 1), .received = s->received + 1 };
}

/*
 * The first count of zero often overtakes deliveries, which must not cross a cancel, so only the second one is doubted.
 * Requeued messages pass the same replica again.  Another replacement would requeue them once more, and use up their
 * delivery limit, so they get twice the time that they have taken so far.
 */
enum shortfall_step
shortfall_counted(struct shortfall *s, const struct shortfall_count *count)
{
	s->expected = MAX(s->expected, s->received + count->messages);
	s->zeros = count->messages > 0 ? 0 : s->zeros + 1;
	if (s->old != SHORTFALL_NONE && count->consumers > 1) {
		s->old = SHORTFALL_HELD;
		return SHORTFALL_ANSWER;
	}
	if (s->old == SHORTFALL_REPLACED) {
		*s = (struct shortfall){ .expected = s->expected, .received = s->expected - count->messages };
		return SHORTFALL_RECOUNT;	/* in case this count has overtaken messages that were just requeued */
	}
	if (s->old == SHORTFALL_HELD)
		s->due_at = count->now + 2 * (count->now - s->since) + count->in_flight_ms;
	s->old = SHORTFALL_NONE;
	if (s->received >= s->expected || s->zeros < 2 || count->consumers != 1 || !count->may_replace ||
	    count->now < s->due_at)
		return SHORTFALL_ANSWER;
	s->old = SHORTFALL_REPLACED;
	s->since = s->since != 0 ? s->since : count->now;
	return SHORTFALL_REPLACE;
}

void
shortfall_reset(struct shortfall *s, bool connection_lost)
{
	uint64_t past = connection_lost ? s->received : 0;

	*s = (struct shortfall){ .expected = s->expected - past, .received = s->received - past };
}
