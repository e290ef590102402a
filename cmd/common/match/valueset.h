/* SPDX-License-Identifier: MIT */
/* valueset - the values of "FIELD in A,B" or "FIELD in @FILE", in hash tables */
#ifndef MATCH_VALUESET_H
#define MATCH_VALUESET_H

#include "match/selector.h"

/* All zero is an empty set. */
struct valueset {
	struct json_t	*texts, *numbers;	/* objects whose keys are the values; dates count as seconds */
	size_t		 longest;		/* of the texts */
	char		*suspect;		/* the first unquoted value that looks like a mistake, or NULL */
};

/* Returns NULL, or what is wrong with the list.  Exits with 66 if the file cannot be read, or 65 if it is not text. */
const char *valueset_parse(struct valueset *set, const char *list, const struct selector *field);
/* Whether some value can be read as the type of the field's value.  A list or an object has no such value. */
bool	valueset_fits(const struct valueset *set, const struct selector_value *value);
bool	valueset_has(const struct valueset *set, const struct selector_value *value);
void	valueset_free(struct valueset *set);

#endif
