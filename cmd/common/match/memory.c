/* SPDX-License-Identifier: MIT */
/* See memory.h. */

#include <string.h>

#include "match/memory.h"
#include "tool/tool.h"

void
match_require_memory(bool allocated)
{
	if (!allocated)
		tool_fail(EX_OSERR, "cannot examine messages: out of memory");
}

void *
match_allocated(void *pointer)
{
	match_require_memory(pointer != NULL);
	return pointer;
}

struct rmq_bytes
match_append(struct rmq_buffer *buffer, const void *data, size_t len)
{
	match_require_memory(rmq_buffer_add(buffer, data, len) && rmq_buffer_add(buffer, "", 1));
	return (struct rmq_bytes){ --buffer->len, buffer->data };
}

char *
match_string(struct rmq_bytes text)
{
	struct rmq_buffer copy = { 0 };

	match_append(&copy, text.data, text.len);
	for (size_t i = strlen(copy.data); i < copy.len; i += strlen(copy.data + i))
		copy.data[i] = '\001';
	return copy.data;
}
