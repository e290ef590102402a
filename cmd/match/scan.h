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

/* All zero is the position before the first item. */
struct scan_item {
	struct rmq_bytes key;	/* with its quotes; absent in an array */
	struct rmq_bytes value;
};

/* The value that the text consists of, without a BOM and white space; absent if the text is not JSON. */
struct rmq_bytes scan_document(struct rmq_bytes text);
/* The length of the JSON string at the start of the text; 0 if there is none. */
size_t	scan_string_length(const char *text);

/* The rest takes only values that were found here.  An absent one is a literal. */
enum scan_type scan_type(struct rmq_bytes value);
bool	scan_is_null(struct rmq_bytes value);
bool	scan_is_container(struct rmq_bytes value);	/* an object or an array */
bool	scan_next(struct rmq_bytes container, struct scan_item *item);
/* Absent if there is none, or the value has another type.  Of duplicate keys the last one counts. */
struct rmq_bytes scan_member(struct rmq_bytes object, struct rmq_bytes name);
struct rmq_bytes scan_element(struct rmq_bytes array, size_t index);
/* The contents of a string, or any other value without white space.  Borrows from the value or the storage. */
struct rmq_bytes scan_text(struct rmq_bytes value, struct rmq_buffer *storage);

#endif
