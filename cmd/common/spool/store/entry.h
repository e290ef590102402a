/* SPDX-License-Identifier: MIT */
/*
 * entry - a message as the text of a file
 *
 *	{"exchange":"logs","routing_key":"","properties":{...},"payload":"..."}	an envelope, see rmq-tools-envelope(5)
 *	{"route":"wanted","exchange":"logs","type":"fanout",...}		see place.h
 *	END 1c291ca3								a checksum of both lines
 *
 * Without its last line it was cut; with another sum it was changed.
 */
#ifndef ENTRY_H
#define ENTRY_H

#include "spool/store/place.h"

struct entry {
	struct rmq_bytes envelope, place;
};

/* Appends the text, and a NUL byte.  false: no memory. */
bool	entry_write(const struct rmq_message *, const struct place *, struct rmq_buffer *);
/* Finds the lines in the text.  false: it is not whole, and why. */
bool	entry_read(struct entry *, struct rmq_bytes text, struct rmq_error *);

#endif
