/* SPDX-License-Identifier: MIT */
/* foreign - JSON objects that are not envelopes: the dumps of other tools, and plain documents */
#ifndef RMQ_FOREIGN_H
#define RMQ_FOREIGN_H

#include "text/json.h"

/*
 * Converts a JSON object without "payload".  Returns a new envelope if it is a message saved by rabtap; otherwise NULL,
 * with an error that says what the object is and how to send it.
 */
struct json_t *foreign_convert(const struct json_reader *r, struct json_t *object);

#endif
