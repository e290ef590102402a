/* SPDX-License-Identifier: MIT */
/*
 * glob - shell patterns for names and bodies, with the same meaning in every locale
 *
 * "?" and brackets match a character if both the pattern and the text are UTF-8, and otherwise a byte.  Slashes and
 * dots are ordinary characters.  The memory does not grow with the text.  If it runs out, the program exits with 71.
 */
#ifndef TOOL_GLOB_H
#define TOOL_GLOB_H

#include <rmq.h>

bool	glob_has_wildcard(const char *text);	/* whether it has *, ? or [ */
/* Returns NULL, or what is wrong with a pattern such as "[z-a]".  An invalid pattern matches nothing. */
const char *glob_problem(const char *pattern);
void	glob_check_operand(const char *pattern);	/* exits with 64 if it is invalid; accepts NULL */
/* Each pattern is compiled once, and kept until the exit. */
bool	glob_matches(struct rmq_bytes text, const char *pattern);
/* This keeps nothing, and so suits the patterns that arrive in messages. */
bool	glob_matches_once(struct rmq_bytes text, const char *pattern);

#endif
