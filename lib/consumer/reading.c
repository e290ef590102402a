/* SPDX-License-Identifier: MIT */
/* See reading.h. */
#include "consumer/reading.h"

struct reading
reading_new(enum rmq_subscribing wish)
{
	return (struct reading){ .wish = wish, .state = READING_UNDECIDED };
}

bool
reading_must_ask(const struct reading *r, bool limited)
{
	return r->state == READING_UNDECIDED &&
	    (r->wish == RMQ_SUBSCRIBE_FOR_SPEED || (r->wish == RMQ_SUBSCRIBE_FOR_SAFETY && limited));
}

void
reading_asked(struct reading *r)
{
	r->state = READING_ASKING;
}

void
reading_counted(struct reading *r, uint32_t other_consumers)
{
	r->shared = other_consumers > 0;
	if (r->shared && r->state == READING_BY_SUBSCRIPTION)
		r->state = READING_BY_GET;
}

void
reading_answered(struct reading *r, bool outlives_consumers)
{
	r->state = outlives_consumers && !r->shared ? READING_BY_SUBSCRIPTION : READING_BY_GET;
}

void
reading_keep_subscription(struct reading *r)
{
	r->state = READING_BY_SUBSCRIPTION;
}

void
reading_reset(struct reading *r, bool connection_lost)
{
	if (connection_lost || r->state == READING_ASKING)
		*r = reading_new(r->wish);
}
