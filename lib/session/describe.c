/* SPDX-License-Identifier: MIT */
/*
 * Learns an exchange's type, and whether it has an alternate exchange; AMQP has no method that asks.
 *
 * A refused declaration names the first property that differs, and its current value.  So a describing step, which
 * follows the step that makes sure the exchange exists, adopts one property after the other until the broker accepts
 * it or objects to the arguments.
 */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

enum { MAX_REFUSALS = 5 };

/* Changes the declaration to the value that the refusal names.  Returns false if there is nothing more to learn. */
static bool
adopt(struct step *s, const struct rmq_refusal *r)
{
	char *type = NULL;

	if (rmq_refusal_differs(r, "type")) {
		s->type_known = r->current[0] != '\0' && (type = strdup(r->current)) != NULL;
		if (s->type_known) {
			free(s->type);
			s->type = type;
		}
		return s->type_known;
	}
	s->type_known = r->kind == RMQ_REFUSAL_INEQUIVALENT;
	s->has_alternate = rmq_refusal_differs(r, "alternate-exchange");
	if (rmq_refusal_differs(r, "durable"))
		s->durable = !s->durable;
	else if (rmq_refusal_differs(r, "auto_delete"))
		s->auto_delete = !s->auto_delete;
	else if (rmq_refusal_differs(r, "internal"))
		s->internal = !s->internal;
	else
		return false;
	return true;
}

bool
describe_refused(struct step *s, const struct refusal *r)
{
	struct step *d = s->describes ? s : TAILQ_NEXT(s, next);

	if (d == NULL || !d->describes)
		return false;
	/* While the real and the probing declaration are the same, one refusal serves for both. */
	if (d == s || (!s->passive && d->tries == 0 && d->durable == s->durable))
		d->skipped = r->code != AMQP_PRECONDITION_FAILED || ++d->tries > MAX_REFUSALS || !adopt(d, &r->cause);
	return s->describes;
}

struct rmq_exchange_facts
rmq_exchange_facts(const struct rmq *mq, const char *exchange)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->describes && (s->done || s->type_known) && strcmp(s->exchange, exchange) == 0)
			return (struct rmq_exchange_facts){ s->type, s->has_alternate };
	return (struct rmq_exchange_facts){ 0 };
}
