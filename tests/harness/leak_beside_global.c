/* SPDX-License-Identifier: MIT */
/* Leaks blocks of 1,000 bytes, and keeps small ones, which LeakSanitizer must tell apart in spite of asan_globals.c. */
#include <stdlib.h>

static void *volatile	 zeroed;
static void *volatile	 initialized[] = { NULL, (void *)&zeroed };

int
main(void)
{
	for (int i = 0; i < 8; i++)	/* several, as a stale pointer can hide one */
		zeroed = malloc(1000);
	zeroed = malloc(1);
	initialized[0] = malloc(2);
	return setenv("KEPT_BY_LIBC", "yes", 1);
}
