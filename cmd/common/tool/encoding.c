/* SPDX-License-Identifier: MIT */
/* See encoding.h. */

#include <stdbool.h>
#include <string.h>

#include "tool/encoding.h"

#define PROBLEM(name) "it is " name " text; save it as UTF-8, or convert it with 'iconv -f " name " -t UTF-8'"

enum { SAMPLE_CHARACTERS = 4 };

/* UTF-32 comes first: its little-endian BOM starts with that of UTF-16. */
static const struct wide_encoding {
	const char	*bom;
	size_t		 width;		/* bytes per code unit */
	size_t		 low_byte;	/* index of the least significant byte in a code unit */
	const char	*with_bom, *without_bom;
} wide_encodings[] = {
	{ "\xff\xfe\0\0", 4, 0, PROBLEM("UTF-32"), PROBLEM("UTF-32LE") },
	{ "\0\0\xfe\xff", 4, 3, PROBLEM("UTF-32"), PROBLEM("UTF-32BE") },
	{ "\xff\xfe", 2, 0, PROBLEM("UTF-16"), PROBLEM("UTF-16LE") },
	{ "\xfe\xff", 2, 1, PROBLEM("UTF-16"), PROBLEM("UTF-16BE") },
};

size_t
encoding_bom_length(const void *text, size_t len)
{
	return len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

static bool
is_ascii_text(unsigned char c)
{
	return (c >= ' ' && c <= '~') || c == '\t' || c == '\r' || c == '\n';
}

static bool
starts_with_ascii(const struct wide_encoding *e, const unsigned char *text, size_t len)
{
	if (len < SAMPLE_CHARACTERS * e->width)
		return false;
	for (size_t i = 0; i < SAMPLE_CHARACTERS * e->width; i++)
		if (i % e->width == e->low_byte ? !is_ascii_text(text[i]) : text[i] != 0)
			return false;
	return true;
}

/* A quick test of the first two bytes, which belong to a BOM or include a NUL.  Filters apply it to every message. */
static bool
may_be_wide(const unsigned char *text, size_t len)
{
	return len >= 2 && (text[0] >= 0xfe || text[0] == 0 || text[1] == 0);
}

const char *
encoding_problem(const void *text, size_t len)
{
	if (!may_be_wide(text, len))
		return NULL;
	for (size_t i = 0; i < sizeof wide_encodings / sizeof wide_encodings[0]; i++) {
		const struct wide_encoding *e = &wide_encodings[i];

		if (len >= e->width && memcmp(text, e->bom, e->width) == 0)
			return e->with_bom;
		if (starts_with_ascii(e, text, len))
			return e->without_bom;
	}
	return NULL;
}

bool
encoding_is_binary_lines(const void *text, size_t len)
{
	const char *bytes = text;

	for (size_t i = 0; i + 1 < len; i += 2)
		if (memcmp(bytes + i, "\n\0", 2) == 0 || memcmp(bytes + i, "\0\n", 2) == 0)
			return false;
	return len > 0 && memchr(text, '\n', len) != NULL;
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
