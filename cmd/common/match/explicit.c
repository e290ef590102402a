/* SPDX-License-Identifier: MIT */
/* See explicit.h. */

#include <stdio.h>
#include <string.h>

#include "match/explicit.h"

const char *
explicit_parse(struct selector *s, const char *text, size_t len)
{
	const char *wrong = selector_parse(s, text, len, false);
	bool is_header = s->kind == SELECTOR_FIELD && s->field.property == NULL;

	if (is_header ? !field_has_prefix(s->name) : s->ambiguous || strncmp(s->name, "./", 2) == 0)
		return "the field must be a path like .id, a property, body or header:NAME";
	if (wrong == NULL && is_header && s->header.data == NULL) {
		s->field.header = memmove(s->name, s->field.header, strlen(s->field.header) + 1);
		s->literal = false;
	}
	return wrong;
}

/* A property must have the same letters, or routing_key, which every message has, would be similar to any "key". */
const char *
explicit_hint(struct selector *s, bool thorough, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static char hint[160];
	unsigned places = SIMILAR_HEADERS | (thorough || s->kind == SELECTOR_PATH ? SIMILAR_BODY : 0);
	const char *name = s->header.data != NULL ? s->header.data : s->name;
	struct field field;

	if (!(thorough && similar_find(&s->meant, name, SIMILAR_PROPERTIES, false, p, d)) &&
	    !similar_find(&s->meant, name, places, thorough, p, d))
		return "";
	field_find(&field, s->meant.name.data);
	snprintf(hint, sizeof hint, "; did you mean '%s%.120s'?",
	    field.property == NULL && *field.header != '.' ? FIELD_HEADER_PREFIX : "", field.header);
	return hint;
}
