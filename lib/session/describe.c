/* SPDX-License-Identifier: MIT */
/* See describe.h. */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

enum { MAX_REFUSALS = 5 };

/* The caller's type is a good guess only if it is declared; an invalid one would close the connection. */
struct description *
describe_new(const struct rmq_exchange *x)
{
	struct description *d = calloc(1, sizeof *d);

	if (d != NULL) {
		strlcpy(d->type, x->declare == RMQ_FIND ? "topic" : x->type, sizeof d->type);
		d->durable = x->durable || x->declare == RMQ_FIND;
	}
	return d;
}

void
describe_reset(struct description *d, bool retry)
{
	d->refusals = 0;
	d->exhausted &= !retry;
}

/* Changes the declaration to the value that the refusal names.  Returns false if there is nothing more to learn. */
static bool
adopt(struct description *d, const struct rmq_refusal *r)
{
	if (rmq_refusal_differs(r, "type")) {
		d->type_known = r->current[0] != '\0';
		if (d->type_known)
			strlcpy(d->type, r->current, sizeof d->type);
		return d->type_known;
	}
	d->type_known = r->kind == RMQ_REFUSAL_INEQUIVALENT;
	d->has_alternate = rmq_refusal_differs(r, "alternate-exchange");
	if (rmq_refusal_differs(r, "durable"))
		d->durable = !d->durable;
	else if (rmq_refusal_differs(r, "auto_delete"))
		d->auto_delete = !d->auto_delete;
	else if (rmq_refusal_differs(r, "internal"))
		d->internal = !d->internal;
	else
		return false;
	return true;
}

bool
describe_refused(const struct step *s, const struct refusal *r)
{
	const struct step *describing = s->description != NULL ? s : TAILQ_NEXT(s, next);
	struct description *d = describing != NULL ? describing->description : NULL;

	/* While the real and the probing declaration are the same, one refusal serves for both. */
	if (d != NULL && (describing == s ||
	    (!s->attempt.passive && d->refusals == 0 && d->durable == s->request.durable)))
		d->exhausted = r->code != AMQP_PRECONDITION_FAILED || ++d->refusals > MAX_REFUSALS ||
		    !adopt(d, &r->cause);
	return describing == s;
}

struct rmq_exchange_facts
rmq_exchange_facts(const struct rmq *mq, const char *exchange)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->description != NULL && (s->attempt.done || s->description->type_known) &&
		    strcmp(s->request.exchange, exchange) == 0)
			return (struct rmq_exchange_facts){ s->description->type, s->description->has_alternate };
	return (struct rmq_exchange_facts){ 0 };
}

uint32_t
rmq_declared_length(const struct rmq *mq, const char *queue)
{
	const struct step *s = steps_find_queue(mq, rmq_bytes(queue));

	return s != NULL && s->attempt.done ? s->messages : 0;
}

bool
rmq_exchange_is_transient(const struct rmq *mq, const char *exchange)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next) {
		bool durable = s->description != NULL ? s->description->durable : s->request.durable;

		if (s->request.kind == STEP_EXCHANGE && s->attempt.done && strcmp(s->request.exchange, exchange) == 0)
			return s->attempt.passive ? durable && s->attempt.other_durability : !durable;
	}
	return false;
}
