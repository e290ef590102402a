/* SPDX-License-Identifier: MIT */
/*
 * The properties of a message as the content header carries them: two bytes
 * of flags, then the fields that are present.
 */
#ifndef RMQ_PROPERTIES_H
#define RMQ_PROPERTIES_H

#include <sys/types.h>

#include "data/table.h"

/* Every property in the order in which it is encoded, then an empty entry. */
struct property {
	const char	*name;
	unsigned	 flag;		/* librabbitmq's */
	enum { PROPERTY_STRING, PROPERTY_TABLE, PROPERTY_OCTET, PROPERTY_SECONDS } kind;
	size_t		 ours;		/* where it is in struct rmq_properties */
	size_t		 theirs;	/* where it is in librabbitmq's struct */
	unsigned	 has;		/* PROPERTY_OCTET, PROPERTY_SECONDS: the bit that says it is there */
};

extern const struct property property_list[];

/* Where its value is, of headers the table; NULL: it is absent. */
const void *properties_field(const struct rmq_properties *, const struct property *);

size_t	 properties_encoded_size(const struct rmq_properties *properties);
/* How many bytes were written to out, -1: the message can never be sent (or not within room). */
ssize_t	 properties_encode(const struct rmq_properties *, void *out, size_t room, struct rmq_error *);
/* They point into the encoded bytes, and into the table: it is good for one message after another. */
bool	 properties_decode(struct rmq_bytes encoded, struct rmq_table *, struct rmq_properties *, struct rmq_error *);

#endif
