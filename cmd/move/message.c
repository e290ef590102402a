/* SPDX-License-Identifier: MIT */
/* Where a message is moved to, and what of them a broker wrote and not the sender. */
#include <stdio.h>
#include <string.h>

#include "connect/version.h"
#include "message/name.h"
#include "message/origin.h"
#include "message/republish.h"
#include "move/change.h"
#include "move/mover.h"
#include "move/origin.h"

enum { FORGETS_PUBLISHERS = 4 };	/* the first version that begins the history of deaths anew */

static bool
same(struct rmq_bytes a, const char *b)
{
	return a.len == strlen(b) && memcmp(a.data, b, a.len) == 0;
}

static enum move_verdict
doubt(const struct origin *o, struct rmq_error *error)
{
	rmq_fail(error, RMQ_BAD_RECORD, 0, "its headers say that it died first in queue '%.*s', but the "
	    "broker saw it die in '%.*s', and before RabbitMQ 4.0 publishers can write the rest",
	    RMQ_TEXT(o->queue), RMQ_TEXT(o->last));
	return MOVE_BAD;
}

/* Back to the queue in which it died, or to the exchange it was published to. */
static enum move_verdict
to_origin(struct move_copy *l, const struct move_plan *plan, struct rmq_error *error)
{
	const struct origin_question question = { plan->source, plan->origin == ORIGIN_QUEUE, l->forgeable };
	struct origin o;
	enum origin_kind kind = origin_find(&o, &question, l->properties.headers);

	if (kind == ORIGIN_DOUBTED)
		return doubt(&o, error);
	if (kind == ORIGIN_UNKNOWN || same(o.queue, plan->source))
		return MOVE_NOWHERE;
	l->origin = o;
	l->tried = kind == ORIGIN_WORKER;
	l->message.exchange = question.to_queue ? rmq_bytes("") : o.exchange;
	l->message.routing_key = question.to_queue ? o.queue : o.routing_key;
	return MOVE_IT;
}

static void
address(struct rmq_message *m, const struct move_plan *plan, struct rmq_bytes own_key)
{
	m->exchange = rmq_bytes(plan->exchange != NULL ? plan->exchange : "");
	if (plan->target != NULL)
		m->routing_key = rmq_bytes(plan->target);
	else
		m->routing_key = plan->routing_key != NULL ? rmq_bytes(plan->routing_key) : own_key;
}

/* What a copy within this queue noted is no origin: see settle/giveback.h. */
static void
forget_source(struct rmq_table *headers, const char *source)
{
	struct rmq_bytes queue;

	if (!rmq_table_string(headers, "x-origin-queue", &queue) || !same(queue, source))
		return;
	rmq_table_remove(headers, "x-origin-exchange");
	rmq_table_remove(headers, "x-origin-routing-key");
	rmq_table_remove(headers, "x-origin-queue");
}

/* The default exchange replaces the routing key, so the original one goes into the headers. */
static bool
return_to_origin(struct move_copy *l, const struct move_plan *plan, struct rmq_error *error)
{
	const struct rmq_delivery first = { .exchange = l->origin.exchange, .routing_key = l->origin.routing_key };
	char queue[NAME_BYTES + 1];

	if (l->tried)
		return origin_restore(l->headers, plan->origin == ORIGIN_QUEUE, error);
	forget_source(l->headers, plan->source);
	if (plan->origin != ORIGIN_QUEUE || origin_is_direct(&l->origin))
		return true;
	snprintf(queue, sizeof queue, "%.*s", RMQ_TEXT(l->origin.queue));
	return origin_note(l->headers, &first, queue, error);
}

/* A table that had nothing but a broker's headers was not there before. */
static bool
rewrite(struct move_copy *l, const struct move_plan *plan, struct rmq_error *error)
{
	const struct rmq_table *old = l->properties.headers;

	l->headers = republish_prepare(&l->properties, &(struct republish){ .user = plan->user }, error);
	if (l->headers == NULL || (plan->origin != ORIGIN_NONE && !return_to_origin(l, plan, error)))
		return false;
	if (!change_copy(&l->properties, l->headers))
		return false;
	if ((old == NULL || rmq_table_count(old) > 0) && rmq_table_count(l->properties.headers) == 0)
		l->properties.headers = NULL;
	return true;
}

enum move_verdict
move_prepare(struct move_copy *l, const struct move_plan *plan, struct rmq *mq, const struct rmq_delivery *d,
    struct rmq_error *error)
{
	enum move_verdict v = MOVE_IT;

	*l = (struct move_copy){ .message = {
	    .properties = &l->properties, .body = d->body, .mandatory = plan->route != ROUTE_NO } };
	l->forgeable = !version_reaches(mq, FORGETS_PUBLISHERS, 0);
	if (!rmq_decode_properties(mq, d, &l->properties, error))
		return MOVE_BAD;
	if (plan->origin != ORIGIN_NONE)
		v = to_origin(l, plan, error);
	else
		address(&l->message, plan, origin_as_published(d, l->properties.headers).routing_key);
	if (v != MOVE_IT || plan->discard || rewrite(l, plan, error))
		return v;
	rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");	/* if nothing better was said */
	return MOVE_BAD;
}
