/* SPDX-License-Identifier: MIT */
/* See drain.h. */

#include <rmq_probe.h>

#include "expect/drain.h"

void
drain_request(struct expect_drain *drain, struct rmq *mq, const char *queue)
{
	if (drain->cookie == 0 && !drain->complete)
		drain->cookie = rmq_look_at_queue(mq, queue);
}

/* If the broker refuses to count the queue, the request stays pending, so that the caller runs into its time limit. */
void
drain_event(struct expect_drain *drain, const struct rmq_event *event)
{
	if (event->type == RMQ_DELIVERED && drain->backlog > 0)
		drain->backlog--;
	if (event->type != RMQ_ANSWERED || event->cookie != drain->cookie)
		return;
	drain->unknown = event->count != RMQ_COUNT_EXACT;
	if (event->code != 0)
		return;
	drain->cookie = 0;
	if (event->count != RMQ_COUNT_EXACT)
		return;
	if (++drain->answers == 2)
		drain->backlog = drain->depth;
	drain->complete = drain->answers >= 2 && (drain->depth == 0 || drain->backlog == 0);
	drain->depth = event->messages;
}

bool
drain_is_behind_messages(const struct expect_drain *drain)
{
	return !drain->unknown && (drain->cookie != 0 || drain->backlog > 0);
}
