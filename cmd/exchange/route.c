/* SPDX-License-Identifier: MIT */
/* exchange route: the queues that a message would reach, from the management API */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "exchange/exchange.h"
#include "exchange/prediction.h"
#include "exchange/routes.h"
#include "exchange/tree.h"
#include "management/api.h"
#include "management/text.h"
#include "message/pairs.h"
#include "order/order.h"
#include "tool/escape.h"
#include "tool/tool.h"

static struct rmq_table *table;

const struct opt exchange_route_options[] = {
	{ .help = "For route" },
	{ 'H', "header", "NAME=VALUE", pairs_set_header, &table, "header of the message; a string, or NAME:TYPE=VALUE",
	    .many = true, .common = true },
	{ 'r', "routing-key", .ours = "the key is the operand after the exchange" },
	{ 'e', "exchange", .ours = "the exchange's name is an operand" },
	{ 0 }
};

static json_t *
headers_as_json(void)
{
	json_t *headers = text_check(json_object());

	for (size_t i = 0; table != NULL && i < rmq_table_count(table); i++) {
		struct rmq_bytes bytes = rmq_table_name(table, i);
		char *name = text_check(strndup(bytes.data, bytes.len));
		struct rmq_buffer value = { 0 };

		text_set(headers, name, !rmq_table_value_json(table, name, &value) ? NULL :
		    json_loadb(value.data, value.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL));
		rmq_buffer_free(&value);
		free(name);
	}
	return headers;
}

/* Adds the routing keys in a CC or BCC header.  Like the broker, it ignores elements that are not strings. */
static void
add_keys(json_t *keys, const json_t *headers, const char *name)
{
	json_t *list = json_object_get(headers, name), *key;
	size_t i;

	if (list != NULL && !json_is_array(list))
		tool_usage("the broker accepts %s only as an array; use -H '%s:json=[\"KEY\"]'", name, name);
	json_array_foreach(list, i, key)
		if (json_is_string(key))
			text_append(keys, json_incref(key));
}

static int
compare_names(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void
print_queues(json_t *queues)
{
	const char **names = text_check(calloc(json_object_size(queues) + 1, sizeof *names));
	size_t count = 0;

	for (void *it = json_object_iter(queues); it != NULL; it = json_object_iter_next(queues, it))
		names[count++] = json_object_iter_key(it);
	qsort(names, count, sizeof *names, compare_names);
	for (size_t i = 0; i < count; i++) {
		text_print(names[i], false);
		putchar('\n');
	}
	free(names);
}

/* Draws the route.  An exchange that is nested too deeply for one tree becomes the root of another. */
static void
print_trees(json_t *reached)
{
	json_t *expanded = text_check(json_object()), *exchange;
	const char *name;

	escape_locale();
	json_object_foreach(reached, name, exchange)
		if (json_object_get(expanded, name) == NULL)
			tree_print(reached, name, expanded);
	json_decref(expanded);
}

static int
route(const char *name, const json_t *keys, const json_t *headers)
{
	json_t *exchanges = routes_fetch(*name == '\0');
	struct prediction p = { .exchanges = exchanges, .keys = keys, .headers = headers, .verbose = connect_verbose };
	int status;

	if (json_object_get(exchanges, name) == NULL)
		tool_fail(EX_NOUSER, "cannot route via exchange '%s': there is no such exchange", name);
	if (text_is_true(json_object_get(exchanges, name), "internal"))
		tool_warn("warning: exchange '%s' is internal, so clients cannot publish to it", name);
	routes_add_policies(exchanges);
	routes_add_bindings(exchanges, text_check(json_pack("{s:b}", name, true)), true);
	prediction_make(&p, name);
	if (isatty(STDOUT_FILENO))
		print_trees(p.reached);
	else
		print_queues(p.queues);
	status = p.is_uncertain ? EX_TEMPFAIL : json_object_size(p.queues) > 0 ? EX_OK : EX_FEWER;
	json_decref(p.queues);
	json_decref(p.reached);
	json_decref(exchanges);
	return status;
}

int
exchange_route(char **operands)
{
	json_t *keys = text_check(json_pack("[s]", operands[1] != NULL ? operands[1] : ""));
	json_t *headers = headers_as_json();
	int status;

	add_keys(keys, headers, "CC");
	add_keys(keys, headers, "BCC");
	json_object_del(headers, "BCC");	/* the broker also removes BCC before it matches headers */
	api_open(order_deadline());
	status = route(operands[0], keys, headers);
	json_decref(headers);
	json_decref(keys);
	return status;
}
