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

#define MISTAKE_TWO_CONDITIONS "looks like two conditions: repeat the option, use --judge, or quote the value"

/* Whether a field name is clearly a syntax error, such as "(a", "not a", or the "a^" of "a^=x". */
bool	mistake_in_name(const char *name);
/* Whether a field name might be another language's syntax, such as "payload.id", "items[]" or "a and b". */
bool	mistake_possible_in_name(const char *name);
bool	mistake_word_operator(const char *text);	/* whether the text has a word as an operator: "region eq eu" */
/* Whether the value starts with the rest of an operator such as "!==", "=~", "=<" or "<>". */
bool	mistake_in_operator(const char *symbol, const char *value);
/* Whether a value contains a second condition: true for "eu && n > 3", but not for "salt and pepper". */
bool	mistake_second_condition(const char *value);
/* Whether the rest of a value, such as ",n=5", could be a second condition.  Weak evidence is enough here. */
bool	mistake_possible_in_rest(const char *rest);
/* Whether the value is another language's spelling of the JSON literal: True for true, None for null. */
bool	mistake_in_literal(const char *value, struct rmq_bytes literal);
/* Returns the text between the typographic quotes that surround the value; NULL data if there are none. */
struct rmq_bytes mistake_typographic_quotes(struct rmq_bytes value);

#endif
