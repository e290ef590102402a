/* SPDX-License-Identifier: MIT */
/*
 * field - what a message has by a name: a property, or else a header
 *
 * Properties are called as in an envelope, with "_" or "-", and so are
 * exchange, routing_key and redelivered; message-type is type too, as senders
 * have it.  Every other name is a header's, and so is any name after "header:".
 */
#ifndef FIELD_H
#define FIELD_H

#include <rmq.h>

#define FIELD_HEADER_PREFIX "header:"

struct field {
	const struct field_property *property;	/* NULL: a header */
	const char	*header;
};

/* Returns what follows a leading "header:", or the text itself if it has no such prefix. */
const char *field_skip_prefix(const char *text);
bool	field_has_prefix(const char *text);
bool	field_is_prefix_word(struct rmq_bytes word);	/* whether it is the prefix without its colon */
/* Borrows the name.  NULL, or what is wrong with it. */
const char *field_find(struct field *, const char *name);
/* Here and below the properties may be NULL, if they could not be decoded. */
bool	field_is_there(const struct field *, const struct rmq_properties *, const struct rmq_delivery *);
/*
 * Its text, borrowed from the message or good until the next one; absent if it is not there, or is a table, a list or
 * void.
 */
struct rmq_bytes field_text(const struct field *, const struct rmq_properties *, const struct rmq_delivery *);
bool	field_is_string(const struct field *field, const struct rmq_properties *properties);	/* not NULL */
bool	field_is_time(const struct field *field, const struct rmq_properties *properties);	/* not NULL */
const char *field_property_name(size_t index);	/* of each property in turn, with "_"; NULL after the last */
bool	field_can_go(const struct field *);	/* false: it belongs to the delivery */
/* If no header has the name, it is a shell pattern for names. */
void	field_remove(const struct field *, struct rmq_properties *, struct rmq_table *headers);

#endif
