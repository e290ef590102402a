/* SPDX-License-Identifier: MIT */
/* See settle/timeout.h. */
#include "loop/status.h"
#include "settle/timeout.h"
#include "tool/tool.h"

static bool
is_certain(const struct rmq_event *e)
{
	return e->type == RMQ_LOST && e->refusal->kind == RMQ_REFUSAL_ACK_TIMEOUT;
}

bool
timeout_may_cause(const struct rmq_event *e)
{
	return is_certain(e) || (e->type == RMQ_LOST && e->taken_back);
}

void
timeout_suspect(struct timeout *t, const char *queue, bool at_limit)
{
	t->suspicion.queue = queue;
	t->suspicion.at_limit |= at_limit;
}

static void
report(struct timeout *t, bool queue_exists)
{
	if (!t->warned)
		tool_warn("warning: the broker took back messages near the delivery limit of queue '%s', and may have "
		    "dropped or dead-lettered them%s; to prevent that, " TIMEOUT_REMEDY, t->suspicion.queue,
		    queue_exists ? "" : " (unless the queue was deleted)");
	t->warned = true;
	t->dropped |= t->suspicion.at_limit;
	t->suspicion = (struct timeout_suspicion){ 0 };
}

static bool
shows_deletion(const struct rmq_event *e)
{
	return e->type == RMQ_MADE || (e->type == RMQ_LOST && e->code == REPLY_NOT_FOUND);
}

/* A busy worker opens its next channel without subscribing. */
static bool
shows_subscription(const struct rmq *mq, const struct rmq_event *e)
{
	return e->type == RMQ_SUBSCRIBED || (e->type == RMQ_READY && rmq_consuming(mq));
}

void
timeout_event(struct timeout *t, const struct rmq *mq, const struct rmq_event *e)
{
	if (t->suspicion.queue == NULL)
		return;
	if (shows_deletion(e))
		t->suspicion = (struct timeout_suspicion){ 0 };
	else if (is_certain(e) || shows_subscription(mq, e))
		report(t, true);
}

void
timeout_stopping(struct timeout *t, const struct rmq *mq)
{
	if (t->suspicion.queue != NULL && !rmq_failed(mq))
		report(t, false);
}
