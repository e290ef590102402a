/* SPDX-License-Identifier: MIT */
/* See ttl.h. */

#include "tool/quantity.h"
#include "tool/tool.h"
#include "tool/ttl.h"

const char *
ttl_set(const struct opt *o, char *arg)
{
	const char *wrong = opt_milliseconds(o, arg);
	int64_t ms = *(int64_t *)o->to;

	if (wrong == NULL && ms > 0 && ms < 1000 && quantity_require_unit(arg) != NULL && tool_has_terminal())
		tool_warn("warning: '%s' without a unit means milliseconds; write %dms, or %ds for seconds", arg,
		    (int)ms, (int)ms);
	return wrong;
}
