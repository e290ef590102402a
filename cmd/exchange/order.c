/* SPDX-License-Identifier: MIT */
/* exchange delete, exchange stat */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exchange/exchange.h"
#include "loop/status.h"
#include "order/order.h"
#include "tool/escape.h"
#include "tool/glob.h"
#include "tool/tool.h"

static bool if_unused;

const struct opt exchange_delete_options[] = {
	{ .help = "For delete" },
	{ 0, "if-unused", NULL, opt_flag, &if_unused, "delete it only if nothing is bound to it", .common = true },
	{ 0 }
};

void
exchange_check(const char *name)
{
	if (*name == '\0')
		tool_usage("an exchange needs a name; the default exchange always exists and cannot be changed");
}

/* The broker reports success for an exchange that does not exist. */
static int
delete_exchange(struct order_session *s, const char *name)
{
	struct rmq_event e;

	if (glob_has_wildcard(name)) {
		rmq_look_at_exchange(s->mq, name);
		if (!order_answer(s, &e))
			return order_unanswered(s, "delete", name, EX_UNAVAILABLE);
		if (e.code == REPLY_NOT_FOUND)
			return order_refuse_pattern(s, name, if_unused ? " --if-unused" : "");
	}
	rmq_delete_exchange(s->mq, name, if_unused);
	return order_done(s, "delete", name);
}

int
exchange_delete(char **operands)
{
	struct order_session s;

	exchange_check(operands[0]);
	order_open(&s, "exchange", LINK_ONE_SHOT);
	return order_close(&s, delete_exchange(&s, operands[0]));
}

/* The name comes from our own command line, so it is escaped only where it could do harm. */
static void
print(const char *name, const struct rmq_event *e)
{
	char *safe = isatty(STDOUT_FILENO) ? escape(name, strlen(name)) : NULL;

	(void)e;
	puts(safe != NULL ? safe : name);
	free(safe);
}

int
exchange_stat(char **operands)
{
	struct order_session s;

	for (char **name = operands; *name != NULL; name++)
		exchange_check(*name);
	order_open(&s, "exchange", LINK_ONE_SHOT);
	return order_close(&s, order_stat(&s, operands, rmq_look_at_exchange, print));
}
