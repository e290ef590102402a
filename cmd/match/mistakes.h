/* SPDX-License-Identifier: MIT */
/*
 * mistakes - recognize the syntax of other query languages in a condition
 *
 * Names and values can be any text, so most mistakes would be valid conditions that no message meets, and "!=" would
 * then select every message.  Only what is unlikely to be a real name or value counts as a mistake.
 */
#ifndef MATCH_MISTAKES_H
#define MATCH_MISTAKES_H

#include <rmq.h>

bool	mistake_in_name(const char *name);		/* "(a", "not a", the "a^" of "a^=x" */
bool	mistake_possible_in_name(const char *name);	/* "payload.id", "items[]", "a and b" */
bool	mistake_word_operator(const char *text);	/* "region eq eu" */
/* Whether the value starts with the rest of an operator such as "!==", "=~", "=<" or "<>". */
bool	mistake_in_operator(const char *symbol, const char *value);
bool	mistake_second_condition(const char *value);	/* "eu && n > 3", but not "salt and pepper" */
/* Whether the rest of a value, such as ",n=5", could be a second condition.  More suspicious than the above. */
bool	mistake_possible_in_rest(const char *rest);
/* Whether the value is another language's spelling of the JSON literal: True for true, None for null. */
bool	mistake_in_literal(const char *value, struct rmq_bytes literal);
/* What is between the typographic quotes that surround the value; absent if there are none. */
struct rmq_bytes mistake_typographic_quotes(struct rmq_bytes value);

#endif
