/* SPDX-License-Identifier: MIT */
/* See escape.h.  vis(3) does the ASCII; what is beyond differs from system to system, so it is decided here. */

#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <vis.h>
#include <wchar.h>
#include <wctype.h>

#include <rmq_data.h>

#include "tool/escape.h"

/* A static program breaks on the modules of another glibc, which read what is not UTF-8. */
#if defined(STATIC_LINK) && defined(__GLIBC__)
#include <langinfo.h>
#define needs_module()	(strcmp(nl_langinfo(CODESET), "UTF-8") != 0)
#else
#define needs_module()	false
#endif

enum { LONGEST = 4 };	/* "\377", what a byte can become */

/* Marks that turn the direction of the text that follows. */
static bool
reorders(wint_t c)
{
	return c == 0x061c || c == 0x200e || c == 0x200f ||
	    (c >= 0x202a && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

/* Only who shows more than ASCII pays for the locale's files. */
void
escape_locale(void)
{
	static bool there;

	if (!there && setlocale(LC_CTYPE, "") != NULL && needs_module())
		setlocale(LC_CTYPE, "C");
	there = true;
}

/* How many bytes the printable character at s has; 0 if there is none. */
static size_t
printable(const char *s, size_t len)
{
	mbstate_t state = { 0 };
	wchar_t c;
	size_t n;

	if ((unsigned char)s[0] >= 0x80)
		escape_locale();
	n = mbrtowc(&c, s, len, &state);
	if (n == 0 || n > len || !iswprint((wint_t)c) || reorders((wint_t)c))
		return 0;
	return n;
}

/* The same for a UTF-8 character beyond ASCII, whatever the locale is. */
static size_t
printable_utf8(const char *s, size_t len)
{
	unsigned char first = (unsigned char)s[0];
	size_t n = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
	unsigned c = first & (0x7fU >> n);

	if (first < 0x80 || n > len || !rmq_utf8((struct rmq_bytes){ n, s }))
		return 0;
	for (size_t i = 1; i < n; i++)
		c = c << 6 | ((unsigned char)s[i] & 0x3fU);
	/* C1 controls, line and paragraph separators, and noncharacters such as U+FFFF */
	return c < 0xa0 || c == 0x2028 || c == 0x2029 || (c & 0xfffe) == 0xfffe || reorders((wint_t)c) ? 0 : n;
}

static char *
escape_byte(char *to, const char *s, size_t len)
{
	unsigned char c = (unsigned char)s[0];
	int next = len > 1 ? (unsigned char)s[1] : '\0';

	if (c < 0x80)
		return vis(to, c, VIS_CSTYLE | VIS_OCTAL | VIS_TAB | VIS_NL | VIS_NOSLASH, next);
	return to + snprintf(to, LONGEST + 1, "\\%03o", c);
}

char *
escape(const void *bytes, size_t len)
{
	return escape_for(true, bytes, len);
}

char *
escape_for(bool terminal, const void *bytes, size_t len)
{
	const char *s = bytes;
	char *text = calloc(len + 1, LONGEST);
	char *to = text;
	size_t n;

	if (text == NULL)
		return NULL;
	for (; len > 0; s += n, len -= n) {
		if (terminal || (n = printable_utf8(s, len)) == 0)
			n = printable(s, len);
		if (n > 0)
			to = (char *)memcpy(to, s, n) + n;
		else {
			to = escape_byte(to, s, len);
			n = 1;
		}
	}
	*to = '\0';
	return text;
}
