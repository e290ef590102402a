/* SPDX-License-Identifier: MIT */
/* exchange list: the exchanges of a virtual host and their bindings, from the management API */

#include <stdlib.h>
#include <unistd.h>

#include "exchange/exchange.h"
#include "exchange/routes.h"
#include "exchange/tree.h"
#include "management/api.h"
#include "management/text.h"
#include "order/order.h"
#include "tool/escape.h"
#include "tool/glob.h"
#include "tool/tool.h"

static bool json;

const struct opt exchange_list_options[] = {
	{ .help = "For list" },
	{ 'J', "json", NULL, opt_flag, &json, "print one JSON object per line", .common = true },
	{ 0 }
};

/* Prints a tab-separated line for one binding of an exchange.  If `binding' is NULL, its columns are empty. */
static void
print_line(const json_t *exchange, const json_t *binding)
{
	char *arguments = routes_arguments(binding);
	const char *const fields[] = {
		text_member(exchange, "exchange"), text_member(exchange, "type"),
		json_is_true(json_object_get(exchange, "durable")) ? "durable" : "transient",
		text_member(binding, "destination_type"), text_member(binding, "destination"),
		text_member(binding, "routing_key"), arguments != NULL ? arguments : "", NULL,
	};

	for (const char *const *field = fields; *field != NULL; field++) {
		text_print(*field, false);
		putchar(field[1] != NULL ? '\t' : '\n');
	}
	free(arguments);
}

static void
print_columns(const json_t *exchange)
{
	const json_t *bindings = json_object_get(exchange, "bindings");
	size_t i = 0;

	do
		print_line(exchange, json_array_get(bindings, i));
	while (++i < json_array_size(bindings));
}

int
exchange_list(char **operands)
{
	const char *glob = operands[0], *name;
	bool terminal = isatty(STDOUT_FILENO);
	json_t *exchanges, *exchange, *expanded = text_check(json_object()), *selected = text_check(json_object());

	glob_check_operand(glob);
	escape_locale();
	api_open(order_deadline());
	exchanges = routes_fetch(false);
	if (terminal && !json)
		routes_add_policies(exchanges);
	json_object_foreach(exchanges, name, exchange)
		if (glob == NULL || glob_matches(rmq_bytes(name), glob))
			text_set(selected, name, json_incref(exchange));
	routes_add_bindings(exchanges, text_check(json_copy(selected)), terminal && !json);
	json_object_foreach(selected, name, exchange) {
		if (json)
			text_print_json(json_incref(exchange), terminal);
		else if (terminal)
			tree_print(exchanges, name, expanded);
		else
			print_columns(exchange);
	}
	json_decref(selected);
	json_decref(expanded);
	json_decref(exchanges);
	return EX_OK;
}
