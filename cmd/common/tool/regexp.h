/* SPDX-License-Identifier: MIT */
/*
 * regexp - a user's PCRE2 expression, for texts that may be long or binary
 *
 * As in a glob, it matches characters if both the expression and the text are UTF-8, and otherwise bytes.  If memory
 * runs out, the program exits with 71.
 */
#ifndef TOOL_REGEXP_H
#define TOOL_REGEXP_H

#include <rmq.h>

enum regexp_result { REGEXP_NO_MATCH, REGEXP_MATCH, REGEXP_GAVE_UP };

/* Returns NULL if the expression is invalid, and sets *wrong to the reason, in static memory. */
struct regexp *regexp_compile(const char *pattern, const char **wrong);
enum regexp_result regexp_search(const struct regexp *regexp, struct rmq_bytes text);
/* Also gives the first group, or without groups the whole match.  Its data is NULL unless it has matched. */
enum regexp_result regexp_extract(const struct regexp *regexp, struct rmq_bytes text, struct rmq_bytes *group);
void	regexp_free(struct regexp *regexp);	/* accepts NULL */

#endif
