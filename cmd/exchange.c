/* SPDX-License-Identifier: MIT */
/*
 * exchange - declare, bind, check and delete exchanges
 *
 * As queue, the first operand is a command, and only list and route need the management plugin.
 */
#include "exchange/exchange.h"
#include "order/command.h"
#include "order/order.h"
#include "tool/tool.h"

static const struct commands commands = {
	.program = "exchange",
	.about = "declare, bind, list, check and delete exchanges",
	.all = {
		{ "declare", "NAME TYPE", 1, 2, "create an exchange, or check settings",
		    exchange_declare_options, exchange_declare, .stripped = 1 },
		{ "bind", "DEST SOURCE [KEY]", 2, 3, "pass messages of SOURCE on to DEST",
		    order_binding_options, exchange_bind, .stripped = 2 },
		{ "unbind", "DEST SOURCE [KEY]", 2, 3, "remove a binding",
		    order_binding_options, exchange_unbind, .stripped = 2 },
		{ "delete", "NAME", 1, 1, "delete an exchange and its bindings",
		    exchange_delete_options, exchange_delete, .stripped = 1 },
		{ "list", "[GLOB]", 0, 1, "list exchanges and their bindings",
		    exchange_list_options, exchange_list, "ls", .only_looks = true },
		{ "route", "EXCHANGE [KEY]", 1, 2, "show which queues a message would reach",
		    exchange_route_options, exchange_route, .only_looks = true },
		{ "stat", "NAME ...", 1, INT32_MAX, "check that the exchanges exist",
		    NULL, exchange_stat, .stripped = INT32_MAX, .only_looks = true },
	},
	.examples = { "@ declare shop topic", "@ bind shop amq.topic 'order.#'" },
};

int
main(int argc, char *argv[])
{
	return tool_end(command_run(&commands, argc, argv));
}
