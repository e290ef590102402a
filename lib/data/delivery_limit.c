/* SPDX-License-Identifier: MIT */
/* See data/delivery_limit.h. */
#include <string.h>

#include "data/delivery_limit.h"

#define ARGUMENT "x-delivery-limit"

static bool
misreads_negative(const char *version)
{
	return strncmp(version, "3.", 2) == 0;
}

void
delivery_limit_adapt(struct rmq_table *arguments, const char *version)
{
	struct rmq_buffer text = { 0 };

	if (arguments == NULL || !misreads_negative(version))
		return;
	if (rmq_table_get(arguments, ARGUMENT, &text) && text.len > 0 && text.data[0] == '-')
		rmq_table_remove(arguments, ARGUMENT);
	rmq_buffer_free(&text);
}

bool
delivery_limit_is_harmful(struct rmq_bytes refusal, const char *version)
{
	return misreads_negative(version) && rmq_bytes_contain(refusal, "arg '" ARGUMENT "'") &&
	    rmq_bytes_contain(refusal, "received none but current is the value '-");
}
