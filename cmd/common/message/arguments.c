/* SPDX-License-Identifier: MIT */
/* See arguments.h. */

#include "message/arguments.h"
#include "message/headers.h"
#include "tool/tool.h"

struct rmq_table *
arguments_new(const struct rmq_table *from)
{
	struct rmq_table *table = tool_allocated(rmq_table_copy(from));

	return table;
}

/* The names and values are ours, so there is nothing else that can be wrong. */
void
arguments_set(struct rmq_table *table, const char *name, const char *text)
{
	struct rmq_error error;

	tool_require_memory(rmq_table_set(table, name, RMQ_STRING, text, &error));
}

void
arguments_suggest(struct rmq_table *table, const char *name, const char *text)
{
	if (!headers_have(table, name))
		arguments_set(table, name, text);
}

void
arguments_suggest_number(struct rmq_table *table, const char *name, int64_t number)
{
	struct rmq_error error;

	if (!headers_have(table, name) && !rmq_table_set_integer(table, name, RMQ_INT64, number, &error))
		tool_out_of_memory();
}

/* https://www.rabbitmq.com/docs/quorum-queues#dead-lettering */
void
arguments_suggest_safe_dead_lettering(struct rmq_table *table)
{
	arguments_suggest(table, "x-dead-letter-strategy", "at-least-once");
	arguments_suggest(table, "x-overflow", "reject-publish");
}
