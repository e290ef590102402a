/* SPDX-License-Identifier: MIT */
/* age - the age of messages in a stream, for x-max-age and x-stream-offset */
#ifndef AGE_H
#define AGE_H

#include <rmq.h>

/*
 * Adds the argument as pairs_add() does.  The broker's own spellings are passed unchanged (so 1M is a month); any
 * other duration with a unit is converted to one.  https://www.rabbitmq.com/docs/streams#retention
 */
const char *age_add(struct rmq_table **table, const char *name, const char *text);

#endif
