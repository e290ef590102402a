/* SPDX-License-Identifier: MIT */
/*
 * command - programs whose first operand is a command, with options and operands of its own
 *
 * The command is a part of the name in all that is said: "queue stat: cannot ..."
 */
#ifndef COMMAND_H
#define COMMAND_H

#include <stddef.h>

#include "tool/opt.h"
#include "tool/tool.h"

enum { COMMANDS = 11 };	/* of a program at most, with the one that ends them */

struct command {
	const char	*name, *operands;
	int		 least, most;		/* operands */
	const char	*about;
	const struct opt *options;		/* NULL: none */
	int		(*run)(char **operands);	/* the exit status */
	const char	*synonym;		/* accepted, but not shown; may be NULL */
	const struct opt *time_options;		/* NULL: -W has the usual default */
	const char	*example;		/* for its --help; may be NULL */
	int		 stripped;		/* the number of leading operands that lose CR and LF; see name.h */
	bool		 only_looks;		/* so --read-only allows it */
};

struct commands {
	const char		*program, *about;
	const struct opt	*time_options;	/* for the help of all commands together; may be NULL */
	struct command		 all[COMMANDS];	/* ended by one without a name */
	const char		*examples[TOOL_EXAMPLES + 1];	/* ended by NULL */
};

/* Does what the operands say; the exit status, for tool_end(). */
int	command_run(const struct commands *, int argc, char **argv);

#endif
