/* SPDX-License-Identifier: MIT */
/*
 * jsonscan - locate values in JSON text (RFC 8259) without building a tree
 *
 * jansson refuses a document with an integer beyond 64 bits, or else rounds all of its integers.  Here a value is a
 * span of the text, so numbers keep their digits; jansson only decodes escapes.
 */
#ifndef MATCH_JSONSCAN_H
#define MATCH_JSONSCAN_H

#include <rmq.h>

enum { JSONSCAN_MAX_DEPTH = 2048 };	/* deeper nesting is refused, as in jansson */

enum jsonscan_type { JSONSCAN_OBJECT, JSONSCAN_ARRAY, JSONSCAN_STRING, JSONSCAN_NUMBER, JSONSCAN_LITERAL };

/* An array's element or an object's member.  Zero it before the first call of jsonscan_next(). */
struct jsonscan_item {
	struct rmq_bytes key;	/* a member's name with its quotes; NULL data in an array */
	struct rmq_bytes value;
};

/* Validates JSON text, and returns it without a BOM and surrounding white space; NULL data if it is not JSON. */
struct rmq_bytes jsonscan_document(struct rmq_bytes text);
bool	jsonscan_is_too_deep(struct rmq_bytes text);	/* whether jsonscan_document() refuses it for its nesting */
/* The length of the JSON string at the start of the text; 0 if there is none. */
size_t	jsonscan_string_length(const char *text);

/* The functions from here on need valid JSON, as this module returns it.  NULL data has the type JSONSCAN_LITERAL. */
enum jsonscan_type jsonscan_type(struct rmq_bytes value);
bool	jsonscan_is_null(struct rmq_bytes value);
bool	jsonscan_is_container(struct rmq_bytes value);	/* whether the value is an object or an array */
bool	jsonscan_next(struct rmq_bytes container, struct jsonscan_item *item);
/* Returns NULL data if the member is missing or the value is no object.  Of duplicate keys, the last one counts. */
struct rmq_bytes jsonscan_member(struct rmq_bytes object, struct rmq_bytes name);
struct rmq_bytes jsonscan_element(struct rmq_bytes array, size_t index);
/* Returns a string decoded, or any other value as compact JSON.  The result points into the value or the storage. */
struct rmq_bytes jsonscan_text(struct rmq_bytes value, struct rmq_buffer *storage);

#endif
