/* SPDX-License-Identifier: MIT */
/*
 * hint - warns of a likely slip in a command that may also be correct
 *
 * Such a warning is printed only if standard error is a terminal, so that cron sends no mail for a correct command.
 */
#ifndef TOOL_HINT_H
#define TOOL_HINT_H

#include "tool/tool.h"

/*
 * Takes the arguments of tool_warn(), and evaluates them only if it prints.  Each place in the source that uses it
 * prints at most once in a run.
 */
#define HINT_ONCE(...) do {				\
	static bool hint_given;				\
							\
	if (!hint_given && tool_has_terminal())		\
		tool_warn(__VA_ARGS__);			\
	hint_given = true;				\
} while (0)

#endif
