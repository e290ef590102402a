/* SPDX-License-Identifier: MIT */
/*
 * typed - detects a command that was typed at a shell's prompt, and repeats its line in advice
 *
 * It is the terminal's foreground job, its parent is an interactive shell in another process group, and $_ names
 * this executable.  In doubt, as without /proc or $_, it is a script.  An interactive shell starts the commands of
 * its functions and sourced files in the same way, so those count as typed.
 */
#ifndef TYPED_H
#define TYPED_H

#include <stdbool.h>

#include "tool/opt.h"

/* Call before parsing, which modifies the arguments, and only if standard error is a terminal. */
void	typed_detect(const char *name, int argc, char *argv[]);
bool	typed_command(void);
void	typed_set_first_operand(int index);

/* For a typed command whose options precede its operands.  The texts are quoted for a shell and have no password. */
const char *typed_options(void);	/* the program's name and its options */
const char *typed_operands(void);	/* each after a blank */
/* The same, but the options among them come first. */
const char *typed_reordered(const struct opt *const *groups, char *argv[], bool long_only);

#endif
