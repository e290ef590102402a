/* SPDX-License-Identifier: MIT */
/* See data/delivery_limit.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "data/delivery_limit.h"
#include "data/table.h"

#define ARGUMENT "x-delivery-limit"

static bool
put(struct rmq_table *arguments, int64_t limit, struct rmq_error *e)
{
	const amqp_field_value_t value = { .kind = AMQP_FIELD_KIND_I64, .value.i64 = limit };

	rmq_table_remove(arguments, ARGUMENT);
	return table_put(arguments, rmq_bytes(ARGUMENT), &value) || rmq_no_memory(e);
}

/* Returns the x-delivery-limit of the arguments, or 0 if there is none. */
static int64_t
get(const struct rmq_table *arguments)
{
	struct rmq_buffer text = { 0 };
	char digits[24] = "";

	if (arguments != NULL && rmq_table_get(arguments, ARGUMENT, &text) && text.len > 0)
		snprintf(digits, sizeof digits, "%.*s", (int)text.len, (const char *)text.data);
	rmq_buffer_free(&text);
	return strtoll(digits, NULL, 10);
}

static bool
is_unlimited(int64_t limit)
{
	return limit < 0 || limit == INT32_MAX;
}

bool
delivery_limit_adapt(struct rmq_table *arguments, unsigned release, struct rmq_error *e)
{
	if (release >= RMQ_VERSION(4, 0) || get(arguments) >= 0)
		return true;
	rmq_table_remove(arguments, ARGUMENT);
	return release != 0 || put(arguments, INT32_MAX, e);
}

bool
delivery_limit_can_match(const struct rmq_table *arguments, const struct rmq_refusal *refusal, unsigned release)
{
	int64_t existing = strtoll(refusal->current, NULL, 10);

	if (arguments == NULL || strcmp(refusal->argument, ARGUMENT) != 0)
		return false;
	if (release != 0 && release < RMQ_VERSION(4, 0))
		return existing == INT32_MAX && !rmq_table_has(arguments, ARGUMENT);
	return is_unlimited(get(arguments)) && (is_unlimited(existing) || (refusal->unset && release == 0));
}

bool
delivery_limit_match(struct rmq_table *arguments, const struct rmq_refusal *refusal, struct rmq_error *e)
{
	rmq_table_remove(arguments, ARGUMENT);
	return refusal->unset || put(arguments, strtoll(refusal->current, NULL, 10), e);
}

bool
delivery_limit_reset(struct rmq_table *arguments, struct rmq_error *e)
{
	return put(arguments, -1, e);
}

bool
delivery_limit_is_harmful(const struct rmq_table *arguments, const struct rmq_refusal *refusal, unsigned release)
{
	return release < RMQ_VERSION(4, 0) && !rmq_table_has(arguments, ARGUMENT) &&
	    strcmp(refusal->argument, ARGUMENT) == 0 && refusal->current[0] == '-';
}
