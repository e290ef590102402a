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

/* All zero is no field.  Free the name with rmq_buffer_free(). */
struct similar {
	struct rmq_buffer name;		/* as a condition would spell it; ends with NUL */
	size_t		 distance;
};

/*
 * Sets the result to a field in one of the places that has the same letters and digits, or with `typos' to any that is
 * near enough for a suggestion; false if there is none.
 */
bool	similar_find(struct similar *result, const char *name, unsigned places, bool typos,
	    const struct rmq_properties *properties, const struct rmq_delivery *delivery);
/* Replaces the result if the message has a nearer field.  Allows for typing errors, and may overlook a field. */
void	similar_suggest(struct similar *result, const char *name, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);

#endif
