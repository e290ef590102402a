/* SPDX-License-Identifier: MIT */
/*
 * similar - find the field of a message that a misspelt name may mean
 *
 * Names are compared by their letters and digits in lower case, so Content-Type is content_type, and total is .total.
 */
#ifndef MATCH_SIMILAR_H
#define MATCH_SIMILAR_H

#include <rmq.h>

enum { SIMILAR_PROPERTIES = 1, SIMILAR_HEADERS = 2, SIMILAR_BODY = 4 };
enum { SIMILAR_LIST_ITEMS = 8 };	/* .alerts.status also finds .alerts[0].status */

/* A field whose name resembles the wanted one; zeroed if there is none.  Free the name with rmq_buffer_free(). */
struct similar {
	struct rmq_buffer name;		/* the field's name as a filter would spell it; NUL-terminated */
	size_t		 distance;
};

/*
 * Finds a field whose name has the same letters and digits, or with `typos' nearly so; returns false if there is none.
 * `places' is a set of SIMILAR_* bits that says where to look.
 */
bool	similar_find(struct similar *result, const char *name, unsigned places, bool typos,
	    const struct rmq_properties *properties, const struct rmq_delivery *delivery);
/*
 * Replaces *result if the message has a field closer to the name, allowing for typing errors.  In a large message, only
 * the first fields are checked for those.
 */
void	similar_suggest(struct similar *result, const char *name, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);

#endif
