/* SPDX-License-Identifier: MIT */
/* reallocarray(3). */
#ifndef COMPAT_MACOS_STDLIB_H
#define COMPAT_MACOS_STDLIB_H

#include_next <stdlib.h>

#include <errno.h>
#include <stdint.h>

static inline void *
compat_reallocarray(void *old, size_t count, size_t size)
{
	if (size != 0 && count > SIZE_MAX / size) {
		errno = ENOMEM;
		return NULL;
	}
	return realloc(old, count * size);
}
#define reallocarray compat_reallocarray

#endif
