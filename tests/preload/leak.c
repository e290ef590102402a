/* SPDX-License-Identifier: MIT */
/* For LD_PRELOAD: leaks memory when the program starts.  There are several blocks, as a stale pointer can hide one. */
#include <stdlib.h>

static void *volatile last_block;

__attribute__((constructor)) static void
leak(void)
{
	for (int i = 0; i < 8; i++)
		last_block = malloc(16);
}
