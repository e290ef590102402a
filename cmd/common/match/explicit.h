/* SPDX-License-Identifier: MIT */
/* explicit - selectors in which a header needs "header:", so that a stray word is an error and not an absent field */
#ifndef MATCH_EXPLICIT_H
#define MATCH_EXPLICIT_H

#include "match/selector.h"

/* Like selector_parse().  An unquoted name after "header:" can be a path into a header. */
const char *explicit_parse(struct selector *selector, const char *text, size_t len);

enum {
	EXPLICIT_THOROUGH = 1,		/* also find typing errors, and fields of another kind */
	EXPLICIT_RAW_HEADERS = 2	/* always search the headers, but suggest only whole ones, without quotes */
};
/* For a message that lacks the field: returns "; did you mean 'FIELD'?" or "", valid until the next call. */
const char *explicit_hint(struct selector *selector, unsigned flags, const struct rmq_properties *properties,
	    const struct rmq_delivery *delivery);

static inline bool
explicit_is_null(struct selector_value value)
{
	return value.kind != SELECTED_STRING && rmq_bytes_equal(value.text, rmq_bytes("null"));
}

#endif
