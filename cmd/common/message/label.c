/* SPDX-License-Identifier: MIT */
/* See label.h. */

#include <stdio.h>

#include "message/label.h"

const char *
label_message(struct rmq_bytes id, struct rmq_bytes key)
{
	static char text[LABEL_SIZE];
	struct rmq_bytes name = id.len > 0 ? id : key;

	if (name.len == 0)
		snprintf(text, LABEL_SIZE, "message without an id");
	else
		snprintf(text, LABEL_SIZE, "message %s'%.*s'", id.len > 0 ? "" : "with key ", RMQ_TEXT(name));
	return text;
}
