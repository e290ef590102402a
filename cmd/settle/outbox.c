/* SPDX-License-Identifier: MIT */
/*
 * Publishing beside a consumer, and what became of that.
 */
#include <stdio.h>

#include "connect/connect.h"
#include "settle/outbox.h"
#include "tool/tool.h"

enum { NACK_LIMIT = 10000 };	/* ms: the task has other plans then */

void
outbox_prepare(struct outbox *o, const struct rmq_config *config, const char *many)
{
	o->config = *config;
	o->config.first_limit = o->config.retry_limit = -1;
	o->config.nack_limit = NACK_LIMIT;
	o->config.confirm = true;
	o->many = many;
}

void
outbox_open(struct outbox *o)
{
	o->link = (struct link){ 0 };
	o->closing = false;
	o->mq = connect_open(&o->config);
}

static struct outbox_message *
message_of(const struct outbox *o, uint64_t cookie)
{
	struct outbox_message *l;

	LIST_FOREACH(l, &o->messages, next)
		if (l->cookie == cookie)
			return l;
	return NULL;
}

static void
mark(struct outbox *o, uint64_t cookie, enum outbox_outcome failure)
{
	struct outbox_message *l = message_of(o, cookie);

	if (l != NULL)
		l->failure = failure;
}

/* True: the session has ended. */
static bool
handle(struct outbox *o, const struct rmq_event *e)
{
	const char *words = link_event(&o->link, e);

	switch (e->type) {
	case RMQ_LOST:
		o->lost = true;
		break;
	case RMQ_RETURNED:
		mark(o, e->cookie, OUTBOX_NO_QUEUE);
		break;
	case RMQ_NACKED:
		if (e->given_up)
			mark(o, e->cookie, OUTBOX_NOT_TAKEN);
		break;
	case RMQ_REFUSED:
		mark(o, e->cookie, OUTBOX_REFUSED);
		snprintf(o->refused, sizeof o->refused, "%.*s", RMQ_TEXT(e->text));
		break;
	case RMQ_BLOCKED:
		tool_warn("%s; %s are held", words, o->many);
		break;
	case RMQ_CLOSED:
		return true;
	default:
		break;
	}
	return false;
}

void
outbox_run(struct outbox *o)
{
	struct rmq_event e;
	bool ended = false;

	o->lost = false;
	while (o->mq != NULL && rmq_next(o->mq, &e))
		ended = handle(o, &e) || ended;
	if (o->mq != NULL && (ended || (o->closing && rmq_failed(o->mq))))
		outbox_free(o);
}

const struct rmq_error *
outbox_error(const struct outbox *o)
{
	return o->mq != NULL && !o->closing && rmq_failed(o->mq) ? rmq_error(o->mq) : NULL;
}

bool
outbox_has_room(struct outbox *o)
{
	if (o->mq == NULL)
		outbox_open(o);
	return o->link.up && !o->closing && rmq_can_publish(o->mq);
}

void
outbox_address(struct outbox *o, struct outbox_message *l)
{
	outbox_forget(l);
	l->cookie = ++o->cookie;
	LIST_INSERT_HEAD(&o->messages, l, next);
}

enum outbox_outcome
outbox_outcome(const struct outbox *o, const struct outbox_message *l)
{
	if (l->failure != OUTBOX_UNDER_WAY)
		return l->failure;
	return o->mq != NULL && l->cookie <= rmq_counts(o->mq).settled_through ? OUTBOX_ARRIVED : OUTBOX_UNDER_WAY;
}

void
outbox_forget(struct outbox_message *l)
{
	if (l->cookie != 0)
		LIST_REMOVE(l, next);
	*l = (struct outbox_message){ .cookie = 0 };
}

void
outbox_leave(struct outbox *o)
{
	if (o->mq == NULL)
		return;
	o->closing = true;
	if (rmq_counts(o->mq).unsettled > 0)
		outbox_free(o);
	else
		rmq_close(o->mq);
}

void
outbox_free(struct outbox *o)
{
	rmq_free(o->mq);
	o->mq = NULL;
	o->link.up = o->closing = false;
}
