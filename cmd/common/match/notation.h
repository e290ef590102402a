/* SPDX-License-Identifier: MIT */
/*
 * notation - recognizes a condition's value that is written as a list, a regular expression or another kind of pattern
 *
 * Filters take such a value literally.  It then matches nearly nothing, and its negation nearly everything.  Only the
 * value's text decides.  Inner quotes, a backslash or a :TYPE say that it is meant literally.
 */
#ifndef MATCH_NOTATION_H
#define MATCH_NOTATION_H

#include "match/condition.h"

enum notation {
	NOTATION_OURS,
	NOTATION_REGEX,		/* ^order */
	NOTATION_SLASHES,	/* /order/i after "matches" */
	NOTATION_JSON_LIST,	/* ["a","b"] */
	NOTATION_LIST,		/* a,b */
	NOTATION_TOPIC,		/* order.# */
	NOTATION_SUBSTRING,	/* order after "body~" */
	NOTATION_GLOB		/* order* after "=", or in --grep */
};

enum notation notation_of(const struct condition *condition);
enum notation notation_of_item(const char *text, bool is_body);	/* for one value after "in" */
/* Exits with 64 unless the notation is ours.  `harm' says what the condition could do, as "delete every message". */
void	notation_refuse_mistake(const struct condition *condition, const char *harm);
void	notation_warn_of_mistake(const struct condition *condition);	/* after a run in which nothing matched */

#endif
