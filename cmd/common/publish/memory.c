/* SPDX-License-Identifier: MIT */
/* See memory.h. */

#include <sys/mman.h>

#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include "publish/memory.h"
#include "tool/memory.h"

#if defined(__GLIBC__) && defined(MADV_HUGEPAGE)
#include <malloc.h>

enum { LARGE = 64 << 10, LARGE_PAGE = 2 << 20, HEAP = 32 << 20 };

/* The heap grows at once by what the messages will need, and keeps it. */
static void
grow_heap(void)
{
	uintptr_t from = (uintptr_t)sbrk(0), to;
	void *volatile room;	/* or the compiler leaves out what nobody uses */

	mallopt(M_MMAP_THRESHOLD, HEAP);
	mallopt(M_TRIM_THRESHOLD, 2 * HEAP);
	room = malloc(HEAP - LARGE);
	free(room);
	to = (uintptr_t)sbrk(0);
	from = (from + LARGE_PAGE - 1) / LARGE_PAGE * LARGE_PAGE;
	if (from < to)
		madvise((void *)from, to - from, MADV_HUGEPAGE);
}

void
memory_expect(size_t size)
{
	static bool grown;

	if (size < LARGE || grown)
		return;
	grown = true;
	if (memory_share(MEMORY_WINDOW) >= HEAP)
		grow_heap();
}

#else

void
memory_expect(size_t size)
{
	(void)size;
}

#endif
