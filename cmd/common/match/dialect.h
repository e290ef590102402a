/* SPDX-License-Identifier: MIT */
/*
 * dialect - recognize an operand that was meant as another kind of pattern, such as a regular expression or a list
 *
 * This never selects a message.  It only keeps one or causes a warning, so a rough translation into globs is enough.
 */
#ifndef MATCH_DIALECT_H
#define MATCH_DIALECT_H

#include "match/condition.h"

/*
 * Whether the value, or the content that the condition has just read, matches the operand as it was evidently meant.
 * If so, `spelling' is "a KIND; use OPTIONS".
 */
bool	dialect_matches(const struct condition *condition, const struct selector_value *value,
	    struct rmq_buffer *spelling);

#endif
