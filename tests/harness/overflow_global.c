/* SPDX-License-Identifier: MIT */
/* Reads beyond a global, which AddressSanitizer must report in spite of asan_globals.c. */

static char	 bytes[5];

int
main(void)
{
	char *volatile	 start = bytes;

	return start[sizeof(bytes)];
}
