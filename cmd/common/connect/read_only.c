/* SPDX-License-Identifier: MIT */
/* See read_only.h. */

#include "connect/read_only.h"
#include "message/declare.h"
#include "tool/tool.h"

int		read_only_option;
static bool	is_allowed;

void
read_only_allow(bool only_looks)
{
	is_allowed = only_looks;
}

[[noreturn]] static void
refuse(const char *reason, const char *way_to_look)
{
	tool_fail(EX_NOPERM, "refused, because read-only is set and %s; to look, %s; "
	    "to go ahead, put --read-only=no before the other words", reason, way_to_look);
}

void
read_only_enforce(void)
{
	if (!read_only_option)
		return;
	if (!is_allowed)
		refuse("this command can change something", "use receive --peek, move --dry-run or queue info");
	if (declare_is_given() && declare_options.how < DECLARE_PASSIVE)
		refuse("a declaration can create a queue or exchange", "omit --declare and -d");
	declare_options.only_find = true;
}

void
read_only_refuse(const char *reason)
{
	refuse(reason, "use receive --peek on a queue");
}
