/* SPDX-License-Identifier: MIT */
/*
 * scan - locate values in JSON text (RFC 8259) without building a tree
 *
 * jansson refuses a document with an integer beyond 64 bits, or else rounds all of its integers.  Here a value is a
 * span of the text, so numbers keep their digits; jansson only decodes escapes.
 */
#ifndef MATCH_SCAN_H
#define MATCH_SCAN_H

#include <rmq.h>

enum { SCAN_MAX_DEPTH = 2048 };	/* deeper nesting is refused, as in jansson */

enum scan_type { SCAN_OBJECT, SCAN_ARRAY, SCAN_STRING, SCAN_NUMBER, SCAN_LITERAL };

/* An array's element or an object's member.  Zero it before the first call of scan_next(). */
struct scan_item {
	struct rmq_bytes key;	/* a member's name with its quotes; NULL data in an array */
	struct rmq_bytes value;
};

/* Validates JSON text, and returns it without a BOM and surrounding white space; NULL data if it is not JSON. */
struct rmq_bytes scan_document(struct rmq_bytes text);
/* For text that is not JSON: returns an evident cause in the form " (it is UTF-16)", or else "". */
const char *scan_explain(struct rmq_bytes text);
/* The length of the JSON string at the start of the text; 0 if there is none. */
size_t	scan_string_length(const char *text);

/* The functions from here on need valid JSON, as this module returns it.  NULL data has the type SCAN_LITERAL. */
enum scan_type scan_type(struct rmq_bytes value);
bool	scan_is_null(struct rmq_bytes value);
bool	scan_is_container(struct rmq_bytes value);	/* whether the value is an object or an array */
bool	scan_next(struct rmq_bytes container, struct scan_item *item);
/* Returns NULL data if the member is missing or the value is no object.  Of duplicate keys, the last one counts. */
struct rmq_bytes scan_member(struct rmq_bytes object, struct rmq_bytes name);
struct rmq_bytes scan_element(struct rmq_bytes array, size_t index);
/* Returns a string decoded, or any other value as compact JSON.  The result points into the value or the storage. */
struct rmq_bytes scan_text(struct rmq_bytes value, struct rmq_buffer *storage);

#endif
