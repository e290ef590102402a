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
static bool
find_similar(struct selector *s, unsigned flags, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	const char *name = s->header.data != NULL ? s->header.data : s->name;
	unsigned places = s->kind == SELECTOR_PATH ? SIMILAR_BODY : SIMILAR_HEADERS;

	if (flags & EXPLICIT_THOROUGH)
		return similar_find(&s->meant, name, SIMILAR_PROPERTIES, false, p, d) ||
		    similar_find(&s->meant, name, SIMILAR_HEADERS | SIMILAR_BODY | SIMILAR_LIST_ITEMS, true, p, d);
	places |= flags & EXPLICIT_RAW_HEADERS ? SIMILAR_HEADERS : 0;
	return similar_find(&s->meant, name, places, false, p, d);
}

const char *
explicit_hint(struct selector *s, unsigned flags, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static char hint[256];
	struct selector meant;
	bool usable, is_header, raw;

	if (!find_similar(s, flags, p, d))
		return "";
	usable = selector_parse(&meant, s->meant.name.data, s->meant.name.len, false) == NULL;
	is_header = meant.kind == SELECTOR_FIELD && meant.field.property == NULL;
	raw = is_header && (flags & EXPLICIT_RAW_HEADERS);
	usable = usable && (!raw || field_is_there(&meant.field, p, d)) &&
	    snprintf(hint, sizeof hint, "; did you mean '%s%s'?", is_header ? FIELD_HEADER_PREFIX : "",
	    raw ? meant.field.header : field_skip_prefix(meant.name)) < (int)sizeof hint;
	selector_free(&meant);
	return usable ? hint : "";
}
