/* SPDX-License-Identifier: MIT */
/* age - the age of messages in a stream, for x-max-age and x-stream-offset */
#ifndef AGE_H
#define AGE_H

#include <rmq.h>

/*
 * Adds an age to an argument table, and returns NULL or an error message.  The broker's own syntax is passed unchanged
 * (so 1M is a month); any other duration with a unit is converted to that syntax.
 * https://www.rabbitmq.com/docs/streams#retention
 */
const char *age_add(struct rmq_table **table, const char *name, const char *text);

#endif
