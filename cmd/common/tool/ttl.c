/* SPDX-License-Identifier: MIT */
/* See ttl.h. */

#include "tool/quantity.h"
#include "tool/tool.h"
#include "tool/ttl.h"

const char *
ttl_set(const struct opt *o, char *arg)
{
	const char *wrong = opt_milliseconds(o, arg);
	char clear[32];

	if (wrong == NULL && quantity_is_bare_decimal(arg)) {
		quantity_format_duration(*(int64_t *)o->to, clear, sizeof clear);
		tool_warn("warning: '%s' could mean seconds or milliseconds; it is taken as %s, so write that",
		    arg, clear);
	}
	return wrong;
}
