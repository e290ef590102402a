/* SPDX-License-Identifier: MIT */
/*
 * describe - learns an exchange's type, and whether it has an alternate exchange; AMQP has no method that asks
 *
 * A refused declaration names the first property that differs, and its current value.  So a describing step, which
 * follows the step that makes sure the exchange exists, adopts one property after the other until the broker accepts
 * it or objects to the arguments.
 */
#ifndef RMQ_DESCRIBE_H
#define RMQ_DESCRIBE_H

#include "wire/refusal.h"

struct step;

/* Written only by describe.c.  All but `refusals' outlasts the connection. */
struct description {
	char		 type[256];		/* with the next three, the properties to declare next */
	bool		 durable, auto_delete, internal;
	bool		 type_known, has_alternate;
	bool		 exhausted;		/* another declaration would reveal nothing */
	unsigned	 refusals;
};

struct description *describe_new(const struct rmq_exchange *x);	/* to be freed; NULL: no memory */
void	describe_reset(struct description *d, bool retry);	/* for a new connection; retry: even if exhausted */
/* Learns from any refused step.  Returns true for a describing step, whose refusal needs no other action. */
bool	describe_refused(const struct step *s, const struct refusal *r);

#endif
