/* SPDX-License-Identifier: MIT */
/* See exchange_type.h.  The refusal of a declaration with another type names the current one. */

#include <string.h>

#include "connect/connect.h"
#include "consume/exchange_type.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "message/declare.h"
#include "tool/tool.h"

enum { NOT_FOUND = 404 };

/* These cannot be declared. */
static const char *const built_in[][2] = {
	{ "amq.fanout", "fanout" }, { "amq.direct", "direct" }, { "amq.topic", "topic" }, { "amq.headers", "headers" },
	{ "amq.match", "headers" }, { "amq.rabbitmq.trace", "topic" }, { "amq.rabbitmq.log", "topic" },
	{ "amq.rabbitmq.event", "topic" },
};

static struct rmq_event
await_answer(struct rmq *mq, int64_t deadline)
{
	struct rmq_event e;

	while (!rmq_failed(mq) && (deadline < 0 || rmq_now() < deadline))
		if (!rmq_next(mq, &e))
			loop_wait(&mq, 1, NULL, 0, deadline);
		else if (e.type == RMQ_ANSWERED)
			return e;
	if (rmq_failed(mq))
		tool_fail(status_in_doubt(rmq_error(mq)->status, false), "%s", rmq_error(mq)->text);
	tool_fail(EX_UNAVAILABLE, "could not subscribe within the time limit");
}

static const char *
ask(struct rmq *mq, const char *exchange, const char *if_missing)
{
	static char type[256];
	int64_t deadline = limit_options.timeout >= 0 ? rmq_now() + limit_options.timeout : -1;
	struct rmq_event e;

	rmq_look_at_exchange(mq, exchange);
	e = await_answer(mq, deadline);
	if (e.code != 0 || declare_options.how >= DECLARE_PASSIVE)
		return e.code == NOT_FOUND ? if_missing : NULL;
	rmq_probe_exchange(mq, exchange, "fanout");
	e = await_answer(mq, deadline);
	if (rmq_refusal_differs(e.refusal, "type"))
		return strlcpy(type, e.refusal->current, sizeof type) > 0 ? type : NULL;
	return e.code == 0 || e.refusal->kind == RMQ_REFUSAL_INEQUIVALENT ? "fanout" : NULL;
}

const char *
exchange_type_find(const struct rmq_config *config, const char *exchange, const char *if_missing)
{
	const char *type;
	struct rmq *mq;

	for (size_t i = 0; i < sizeof built_in / sizeof *built_in; i++)
		if (strcmp(exchange, built_in[i][0]) == 0)
			return built_in[i][1];
	mq = connect_open(config);
	type = ask(mq, exchange, if_missing);
	loop_goodbye(mq);
	rmq_free(mq);
	return type;
}
