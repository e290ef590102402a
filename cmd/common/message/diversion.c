/* SPDX-License-Identifier: MIT */
/* See diversion.h. */

#include <stdio.h>
#include <string.h>

#include "message/diversion.h"
#include "tool/tool.h"

static bool
picks_one_queue(const char *type)
{
	static const char *const types[] = { "x-consistent-hash", "x-modulus-hash", "x-random", "x-local-random" };

	for (size_t i = 0; i < sizeof types / sizeof *types; i++)
		if (strcmp(type, types[i]) == 0)
			return true;
	return false;
}

const char *
diversion_describe(const char *exchange, struct rmq_exchange_facts facts)
{
	static char text[512];

	if (facts.type != NULL && picks_one_queue(facts.type))
		snprintf(text, sizeof text, "exchange '%s' (%s) gives each message to one queue, so other queues will "
		    "miss those that arrive here", exchange, facts.type);
	else if (facts.has_alternate)
		snprintf(text, sizeof text, "exchange '%s' has an alternate exchange, which will miss the messages "
		    "that arrive here", exchange);
	else
		return NULL;
	return text;
}

void
diversion_warn(const struct rmq *mq, const char *exchange)
{
	const char *diversion = diversion_describe(exchange, rmq_exchange_facts(mq, exchange));

	if (diversion != NULL)
		tool_warn("warning: %s", diversion);
}
