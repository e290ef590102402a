/* SPDX-License-Identifier: MIT */
/* See data/delivery_limit.h. */
#include <string.h>

#include "base/error.h"
#include "data/delivery_limit.h"
#include "data/table.h"

#define ARGUMENT "x-delivery-limit"

bool
delivery_limit_adapt(struct rmq_table *arguments, unsigned release, struct rmq_error *e)
{
	const amqp_field_value_t highest = { .kind = AMQP_FIELD_KIND_I64, .value.i64 = INT32_MAX };
	struct rmq_buffer text = { 0 };
	bool negative;

	if (arguments == NULL || release >= RMQ_VERSION(4, 0))
		return true;
	negative = rmq_table_get(arguments, ARGUMENT, &text) && text.len > 0 && text.data[0] == '-';
	rmq_buffer_free(&text);
	if (!negative)
		return true;
	rmq_table_remove(arguments, ARGUMENT);
	return release != 0 || table_put(arguments, rmq_bytes(ARGUMENT), &highest) || rmq_no_memory(e);
}

bool
delivery_limit_is_harmful(const struct rmq_table *arguments, const struct rmq_refusal *refusal, unsigned release)
{
	return release != 0 && release < RMQ_VERSION(4, 0) && !rmq_table_has(arguments, ARGUMENT) &&
	    strcmp(refusal->argument, ARGUMENT) == 0 && refusal->current[0] == '-';
}
