/* SPDX-License-Identifier: MIT */
/* help - what --help and --help=all say: one screen for people in a hurry, and all there is */
#ifndef HELP_H
#define HELP_H

#include "tool/tool.h"

/* One program, one tool: what it is, and what it was called. */
struct self {
	const struct tool	*tool;
	const char		*name;
	const struct alias	*alias;		/* NULL: called by its own name */
	const struct opt *const	*groups;	/* ended by NULL */
};

void	help_brief(const struct self *);
void	help_all(const struct self *);

#endif
