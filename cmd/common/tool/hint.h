/* SPDX-License-Identifier: MIT */
/*
 * hint - warnings that a run prints at most once
 *
 * One that reports a loss or a doubtful result is printed everywhere.  A hint only guesses at a slip in a command that
 * may also be correct, and is printed only if standard error is a terminal, so that cron sends no mail for it.
 */
#ifndef TOOL_HINT_H
#define TOOL_HINT_H

#include "tool/tool.h"

/*
 * Both take the arguments of tool_warn(), and evaluate them only if they print.  Each place in the source that uses one
 * prints at most once in a run.
 */
#define WARN_ONCE(...) do {				\
	static bool warning_given;			\
							\
	if (!warning_given)				\
		tool_warn(__VA_ARGS__);			\
	warning_given = true;				\
} while (0)

#define HINT_ONCE(...) do {				\
	if (tool_has_terminal())			\
		WARN_ONCE(__VA_ARGS__);			\
} while (0)

#endif
