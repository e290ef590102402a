/* SPDX-License-Identifier: MIT */
/* cmdline - repeats the command line in advice, quoted for a shell and without passwords */
#ifndef CMDLINE_H
#define CMDLINE_H

#include <stdbool.h>

#include "tool/opt.h"

char	*cmdline_quote(const char *word);	/* for a shell; to be freed; NULL: no memory */
const char *cmdline_word(const char *word);	/* the same for a message; valid until the next call */

/* Call before parsing, which modifies the arguments.  Returns false if memory is short. */
bool	cmdline_save(const char *name, int argc, char *argv[]);
void	cmdline_set_first_operand(int index);

/* The line is saved only if tool_has_terminal() or it runs a command.  Its options must precede its operands. */
const char *cmdline_options(void);	/* the program's name and its options */
const char *cmdline_operands(int most);	/* each after a blank */
/* The operands, each after a blank, with the options among them moved to the front. */
const char *cmdline_reordered(const struct opt *const *groups, char *argv[], bool long_only);

#endif
