/* SPDX-License-Identifier: MIT */
/* queue purge */
#include <inttypes.h>
#include <stdio.h>

#include "loop/status.h"
#include "order/order.h"
#include "queue/queue.h"
#include "tool/glob.h"
#include "tool/tool.h"

/* A stream cannot be purged, and the broker closes the whole connection to say so. */
static int
no_answer(struct order_session *s, const char *name)
{
	if (!rmq_failed(s->mq) || rmq_error(s->mq)->code != REPLY_NOT_IMPLEMENTED)
		return order_unanswered(s, "purge", name, EX_TEMPFAIL);
	tool_warn("cannot purge queue '%s': a stream cannot be purged", name);
	return EX_CONFIG;
}

/* During an outage a count is repeated instead of the purge, which would be in doubt if the time limit cut it off. */
static bool
purge_when_available(struct order_session *s, const char *name, struct rmq_event *e)
{
	struct rmq_event count;

	rmq_purge_queue(s->mq, name);
	if (!order_answer(s, e))
		return false;
	if (e->code != RMQ_CODE_UNAVAILABLE || !order_count(s, name, rmq_count_queue, &count) ||
	    count.count == RMQ_COUNT_UNKNOWN)
		return true;
	return order_count(s, name, rmq_purge_queue, e) && !s->late;
}

int
queue_purge(char **operands)
{
	const char *name = operands[0];
	struct order_session s;
	struct rmq_event e;
	int status = EX_OK;

	order_open(&s, "queue", LINK_ONE_SHOT);
	if (!purge_when_available(&s, name, &e))
		return order_close(&s, no_answer(&s, name));
	if (e.code == REPLY_NOT_FOUND && glob_has_wildcard(name))
		e.text = rmq_bytes("there is no such queue; purge takes a name, not a pattern");
	if (e.code != 0)
		status = order_refused(&s, "purge", name, &e);
	else
		printf("%" PRIu32 "\n", e.messages);
	return order_close(&s, status);
}
