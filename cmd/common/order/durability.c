/* SPDX-License-Identifier: MIT */
/* See durability.h. */

#include <stdio.h>
#include <string.h>

#include "connect/version.h"
#include "message/name.h"
#include "order/durability.h"
#include "tool/tool.h"

enum durability { UNKNOWN, DURABLE, TRANSIENT };

/* Reads durability from the reply to a redeclaration: the broker compares the type, then durability, then the rest. */
static enum durability
await_durability(struct order_session *s, struct rmq_event *e)
{
	if (!order_answer(s, e)) {
		*e = (struct rmq_event){ 0 };
		return UNKNOWN;
	}
	if (rmq_refusal_differs(e->refusal, "type"))
		return UNKNOWN;
	if (rmq_refusal_differs(e->refusal, "durable"))
		return TRANSIENT;
	return e->code == 0 || e->refusal->kind == RMQ_REFUSAL_INEQUIVALENT ? DURABLE : UNKNOWN;
}

static enum durability
of_queue(struct order_session *s, const char *name)
{
	struct rmq_event e;

	rmq_probe_queue(s->mq, &(struct rmq_queue){ .name = name });
	return await_durability(s, &e);
}

/*
 * Finds out whether an existing exchange is durable.  If `likely_type' is wrong, the broker's error names the right
 * type, and a second declaration uses that.
 */
static enum durability
of_exchange(struct order_session *s, const char *name, const char *likely_type)
{
	enum durability durability;
	struct rmq_event e;

	if (*name == '\0' || strncmp(name, "amq.", 4) == 0)
		return DURABLE;
	rmq_probe_exchange(s->mq, name, likely_type, true);
	if ((durability = await_durability(s, &e)) != UNKNOWN || e.code == 0 || e.refusal->current[0] == '\0')
		return durability;
	rmq_probe_exchange(s->mq, name, e.refusal->current, true);
	return await_durability(s, &e);
}

static bool
begin_check(struct order_session *s)
{
	s->succeeded = true;
	return version_transient_caveat(s->mq) != NULL;
}

static const char *
guess_type(const struct rmq_binding *b)
{
	if (b->arguments != NULL)
		return "headers";
	return *b->routing_key == '\0' ? "fanout" : strpbrk(b->routing_key, ".*#") != NULL ? "topic" : "direct";
}

void
durability_check_binding(struct order_session *s, const struct rmq_binding *binding)
{
	const char *name = binding->queue != NULL ? binding->queue : binding->destination;

	if (!begin_check(s) || of_exchange(s, binding->exchange, guess_type(binding)) != TRANSIENT)
		return;
	if ((binding->queue != NULL ? of_queue(s, name) : of_exchange(s, name, "topic")) == DURABLE)
		tool_warn("warning: exchange '%s' is transient: a broker restart removes it, and the binding of "
		    "durable %s '%s' with it%s; recreate the exchange as durable", binding->exchange, s->kind, name,
		    version_transient_caveat(s->mq));
}

void
durability_check_dead_letters(struct order_session *s, const char *queue, const struct rmq_table *arguments)
{
	char exchange[NAME_BYTES + 1];
	struct rmq_bytes name;
	struct rmq_event e;

	if (!rmq_table_string(arguments, "x-dead-letter-exchange", &name) || name.len == 0 || !begin_check(s))
		return;
	snprintf(exchange, sizeof exchange, "%.*s", RMQ_TEXT(name));
	rmq_look_at_exchange(s->mq, exchange);
	if (order_answer(s, &e) && e.code == 0 && of_exchange(s, exchange, "fanout") == TRANSIENT)
		tool_warn("warning: exchange '%s' is transient: after a broker restart the dead letters of queue '%s' "
		    "are dropped%s; recreate the exchange as durable", exchange, queue,
		    version_transient_caveat(s->mq));
}
