/* SPDX-License-Identifier: MIT */
/* reply - parses the body of a reply from the management API */
#ifndef REPLY_H
#define REPLY_H

#include <jansson.h>

#include <rmq.h>

/*
 * Parses a reply, and returns NULL if it is not JSON.  A number that is too large for jansson becomes a string of its
 * digits, because any publisher can put an unsigned 64-bit integer into a timestamp.
 */
json_t	*reply_parse(struct rmq_bytes body);

#endif
