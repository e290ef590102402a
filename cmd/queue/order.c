/* SPDX-License-Identifier: MIT */
/* queue delete, queue purge */
#include <inttypes.h>
#include <stdio.h>

#include "loop/status.h"
#include "order/order.h"
#include "queue/queue.h"
#include "tool/tool.h"

static bool if_empty, if_unused;

const struct opt queue_delete_options[] = {
	{ .help = "For delete" },
	{ 0, "if-empty", NULL, opt_flag, &if_empty, "only if it has no ready messages", .common = true },
	{ 0, "if-unused", NULL, opt_flag, &if_unused, "only if it has no consumers", .common = true },
	{ 0 }
};

/* A queue of another type cannot do it, and the broker closes the whole connection to say so. */
static int
no_answer(struct order_session *s, const char *verb, const char *name, const char *why)
{
	if (!rmq_failed(s->mq) || rmq_error(s->mq)->code != REPLY_NOT_IMPLEMENTED)
		return order_unanswered(s, verb, name, EX_TEMPFAIL);
	tool_warn("cannot %s queue '%s': %s", verb, name, why);
	return EX_CONFIG;
}

/* For a broker deletes a stream whatever it has, and counts the messages in it once in a while. */
static bool
is_needed(struct order_session *s, const char *name)
{
	struct rmq_event e;
	const char *why = NULL;

	rmq_look_at_queue(s->mq, name);
	if (!order_answer(s, &e) || e.code != 0)
		return false;
	if (if_empty && e.messages > 0)
		why = "it is not empty";
	else if (if_unused && e.consumers > 0)
		why = "it has consumers";
	if (why != NULL)
		tool_warn("cannot delete queue '%s': %s", name, why);
	return why != NULL;
}

int
queue_delete(char **operands)
{
	const char *name = operands[0];
	struct order_session s;
	struct rmq_event e;
	int status = EX_OK;

	order_open(&s, "queue", LINK_ONE_SHOT);
	if ((if_empty || if_unused) && is_needed(&s, name))
		return order_close(&s, EX_CONFIG);
	if (s.late)
		return order_close(&s, order_unanswered(&s, "delete", name, EX_UNAVAILABLE));
	rmq_delete_queue(s.mq, name, if_unused, if_empty);
	if (!order_answer(&s, &e))
		status = no_answer(&s, "delete", name,
		    "a quorum queue cannot be asked for --if-empty or --if-unused");
	else if (e.code != 0)
		status = order_refused(&s, "delete", name, &e);
	return order_close(&s, status);
}

int
queue_purge(char **operands)
{
	const char *name = operands[0];
	struct order_session s;
	struct rmq_event e;
	int status = EX_OK;

	order_open(&s, "queue", LINK_ONE_SHOT);
	rmq_purge_queue(s.mq, name);
	if (!order_answer(&s, &e))
		status = no_answer(&s, "purge", name, "a stream cannot be purged");
	else if (e.code != 0)
		status = order_refused(&s, "purge", name, &e);
	else
		printf("%" PRIu32 "\n", e.messages);
	return order_close(&s, status);
}
