/* SPDX-License-Identifier: MIT */
/* See encoding.h. */

#include <string.h>

#include "tool/encoding.h"

#define ENCODING_PROBLEM(name) "it is " name " text; save it as UTF-8, or convert it with 'iconv -f " name " -t UTF-8'"

/* UTF-32 comes first: its little-endian BOM starts with that of UTF-16. */
static const struct {
	const char	*bom;
	size_t		 len;
	const char	*problem;
} wide_encodings[] = {
	{ "\xff\xfe\0\0", 4, ENCODING_PROBLEM("UTF-32") },
	{ "\0\0\xfe\xff", 4, ENCODING_PROBLEM("UTF-32") },
	{ "\xff\xfe", 2, ENCODING_PROBLEM("UTF-16") },
	{ "\xfe\xff", 2, ENCODING_PROBLEM("UTF-16") },
};

size_t
encoding_bom_length(const void *text, size_t len)
{
	return len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

const char *
encoding_problem(const void *text, size_t len)
{
	for (size_t i = 0; i < sizeof wide_encodings / sizeof wide_encodings[0]; i++)
		if (len >= wide_encodings[i].len && memcmp(text, wide_encodings[i].bom, wide_encodings[i].len) == 0)
			return wide_encodings[i].problem;
	return NULL;
}

size_t
encoding_line_length(const void *line, size_t len)
{
	const char *bytes = line;

	if (len > 0 && bytes[len - 1] == '\n')
		len--;
	if (len > 0 && bytes[len - 1] == '\r')
		len--;
	return len;
}
