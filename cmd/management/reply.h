/* SPDX-License-Identifier: MIT */
/* reply - parses the body of a reply from the management API */
#ifndef REPLY_H
#define REPLY_H

#include <jansson.h>

#include <rmq.h>

/*
 * NULL if it is not JSON.  AMQP has unsigned 64-bit integers, which any publisher can put into a timestamp and jansson
 * refuses.  Such a number becomes a string of its digits.
 */
json_t	*reply_parse(struct rmq_bytes body);

#endif
