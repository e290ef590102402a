/* SPDX-License-Identifier: MIT */
/* explicit_bzero(3). */
#ifndef COMPAT_MACOS_STRING_H
#define COMPAT_MACOS_STRING_H

#include_next <string.h>

/* The compiler must assume that the empty statement reads the memory, so it keeps the memset(). */
static inline void
compat_explicit_bzero(void *memory, size_t len)
{
	memset(memory, 0, len);
	__asm__ volatile("" : : "r"(memory) : "memory");
}
#define explicit_bzero compat_explicit_bzero

#endif
