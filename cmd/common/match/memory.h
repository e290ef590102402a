/* SPDX-License-Identifier: MIT */
/* memory - allocation for the matcher; a failure ends the program, because no answer would be safe */
#ifndef MATCH_MEMORY_H
#define MATCH_MEMORY_H

#include <rmq.h>

void	*match_allocated(void *pointer) __attribute__((returns_nonnull));
void	 match_require_memory(bool allocated);
/* Appends data to the buffer and keeps it NUL-terminated.  Returns the buffer's whole contents. */
struct rmq_bytes match_append(struct rmq_buffer *buffer, const void *data, size_t len);
/* Returns a C string that the caller frees.  Each NUL becomes \001, so that it does not end the string. */
char	*match_string(struct rmq_bytes text);

#endif
