/* SPDX-License-Identifier: MIT */
/* exchange declare.  https://www.rabbitmq.com/docs/exchanges */
#include <string.h>

#include "exchange/exchange.h"
#include "message/name.h"
#include "message/pairs.h"
#include "order/order.h"
#include "tool/tool.h"

static opt_set set_alternate;

enum { MUST_EXIST = 1, IF_MISSING };

static const char *type;
static int how;
static bool internal, auto_delete, transient;
static struct rmq_table *arguments;

const struct opt exchange_declare_options[] = {
	{ .help = "For declare" },
	{ 0, "if-missing", NULL, opt_value, &how,
	    "accept an existing exchange of this type, even if its other settings differ",
	    .value = IF_MISSING, .common = true },
	{ 0, "must-exist", NULL, opt_value, &how, "create nothing, only check that the exchange exists",
	    .value = MUST_EXIST, .common = true },
	{ 0, "type", "TYPE", name_set, &type },	/* a synonym for the second operand */
	{ 0, "alternate-exchange", "NAME", set_alternate, NULL, "exchange for messages that match no binding",
	    .common = true },
	{ 0, "internal", NULL, opt_flag, &internal, "accept messages from other exchanges only", .common = true },
	{ 0, "auto-delete", NULL, opt_flag, &auto_delete, "delete the exchange when its last binding is removed",
	    .common = true },
	{ 0, "durable", NULL, opt_unflag, &transient, "the exchange survives a broker restart (default)" },
	{ 0, "transient", NULL, opt_flag, &transient, "the exchange is lost when the broker restarts",
	    .common = true },
	{ 0, "arg", "NAME=VALUE", pairs_set_argument, &arguments,
	    "any other argument; NAME:TYPE=VALUE for other types than string, number and boolean",
	    .many = true, .common = true },
	{ 0 }
};

static const char *
set_alternate(const struct opt *o, char *arg)
{
	const char *wrong = name_wrong(arg, strlen(arg));

	(void)o;
	return wrong != NULL ? wrong : pairs_add_typed(&arguments, "alternate-exchange", RMQ_STRING, arg);
}

/* Those that begin with "amq." are the broker's: what is missing of them nobody can create. */
static bool
only_looks(const char *name)
{
	return how == MUST_EXIST || (how == IF_MISSING && strncmp(name, "amq.", 4) == 0);
}

static int
find(const char *name)
{
	struct order_session s;

	order_open(&s, "exchange", LINK_ONE_SHOT);
	rmq_look_at_exchange(s.mq, name);
	return order_close(&s, order_done(&s, "find", name));
}

int
exchange_declare(char **operands)
{
	struct order_session s;
	struct rmq_event e;

	exchange_check(operands[0]);
	if (type == NULL)
		type = operands[1];
	else if (operands[1] != NULL && strcmp(type, operands[1]) != 0)
		tool_usage("--type=%s contradicts the operand '%s'", type, operands[1]);
	if (only_looks(operands[0]))
		return find(operands[0]);
	if (type == NULL || *type == '\0')
		tool_usage("needs a type: direct, fanout, topic, headers, or one of a plugin");
	order_open(&s, "exchange", LINK_ONE_SHOT);
	rmq_declare_exchange(s.mq, &(struct rmq_exchange){
	    .name = operands[0],
	    .type = type,
	    .declare = how == IF_MISSING ? RMQ_MAKE_OR_FIND : RMQ_MAKE,
	    .durable = !transient,
	    .auto_delete = auto_delete,
	    .internal = internal,
	    .arguments = arguments,
	});
	order_await(&s, RMQ_READY, -1, &e);
	return order_close(&s, EX_OK);
}
