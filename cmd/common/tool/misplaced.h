/* SPDX-License-Identifier: MIT */
/*
 * misplaced - finds an option that stands after the first operand, where it is a word of the message or the command
 *
 * A message may have no word that looks like an option.  An emitter's alert and a command may: there a program refuses
 * only those of its options that are hardly ever meant as such a word, warns of the others, and looks no further than
 * "--".
 */
#ifndef TOOL_MISPLACED_H
#define TOOL_MISPLACED_H

#include "tool/tool.h"

/* May exit with 64.  `command' is the program's own name, whatever it was called by; argv[first] is an operand. */
void	misplaced_check(const struct tool *tool, const struct opt *const *groups, const char *command, char *argv[],
	    int first);

#endif
