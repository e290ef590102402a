/* SPDX-License-Identifier: MIT */
/* memory - a consumer's memory limit, and the warning when its messages come near it */
#ifndef TOOL_MEMORY_H
#define TOOL_MEMORY_H

#include <stddef.h>

extern const char *memory_remedy;	/* the end of the warning, which names options of the program */

size_t	memory_limit(void);	/* the lower of the cgroups' limit and ulimit -m, in bytes; SIZE_MAX: none is known */
/* Counts the bytes of message bodies that are held, and warns once when they pass half of the limit. */
void	memory_account(size_t freed, size_t allocated);

#endif
