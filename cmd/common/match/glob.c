/* SPDX-License-Identifier: MIT */
/*
 * See glob.h.  fnmatch(3) needs a NUL-terminated copy of the text, and glibc makes another with four bytes for each
 * character.  A large text is therefore matched in windows.  The pattern is split at its wildcard stars, and each part
 * takes its earliest match, which leaves the most text for the others.
 */

#include <sys/param.h>

#include <fnmatch.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>

#include "match/glob.h"
#include "match/memory.h"
#include "tool/escape.h"

enum {
	MAX_WHOLE_BYTES = 1 << 20,	/* a text up to this size is matched in one call */
	STEP_BYTES = 4096,		/* the least distance between two windows */
	MAX_CHARACTER_BYTES = 4
};

struct text {
	const char	*data;
	size_t		 len;
	bool		 is_utf8;
};

/* Rounds an offset down to the start of a character. */
static size_t
boundary(const struct text *text, size_t offset)
{
	if (offset >= text->len)
		return text->len;
	while (text->is_utf8 && (text->data[offset] & 0xc0) == 0x80)
		offset--;
	return offset;
}

static void
skip(struct text *text, size_t len)
{
	len = boundary(text, len);
	text->data += len;
	text->len -= len;
}

/* Whether the pattern matches the first `len' bytes of the text. */
static bool
start_matches(const struct text *text, size_t len, const char *pattern)
{
	char *string = match_string((struct rmq_bytes){ boundary(text, len), text->data });
	int result = fnmatch(pattern, string, 0);

	free(string);
	return result == 0;
}

/* The length of the bracket expression at the start of a pattern, or 1 if its "[" is literal. */
static size_t
bracket_length(const char *pattern)
{
	const char *at = pattern + 1, *end;

	at += *at == '!' || *at == '^';
	for (at += *at == ']'; *at != ']'; at++) {
		if (*at == '\0')
			return 1;
		if (*at == '\\' && at[1] != '\0')
			at++;
		else if (*at == '[' && strspn(at + 1, ":.=") > 0 &&
		    (end = strstr(at + 2, (char[]){ at[1], ']', '\0' })) != NULL)
			at = end + 1;
	}
	return (size_t)(at + 1 - pattern);
}

/* Returns the first star that is neither escaped nor in brackets, or NULL. */
static const char *
find_star(const char *at)
{
	while (*at != '*' && *at != '\0')
		at += *at == '[' ? bracket_length(at) : *at == '\\' && at[1] != '\0' ? 2 : 1;
	return *at == '*' ? at : NULL;
}

/* More bytes than a part can match, apart from its stars. */
static size_t
max_match_bytes(const char *part)
{
	return MAX_CHARACTER_BYTES * (strlen(part) + 1);
}

/* Skips the shortest start of the text that matches a part like "PART*" or "*PART*".  False if there is none. */
static bool
skip_match(struct text *text, const char *part)
{
	size_t overlap = max_match_bytes(part), step = MAX(STEP_BYTES, overlap), low = 0, high = step + overlap;

	while (!start_matches(text, high, part)) {
		if (*part != '*' || text->len <= high)
			return false;
		skip(text, step);
	}
	while (low < high) {
		size_t middle = (low + high) / 2;

		if (start_matches(text, middle, part))
			high = middle;
		else
			low = middle + 1;
	}
	skip(text, high);
	return true;
}

static bool
matches_in_windows(struct text text, const char *pattern)
{
	const char *star;

	for (; *pattern != '\0' && (star = find_star(pattern + (*pattern == '*'))) != NULL; pattern = star) {
		char *part = match_allocated(strndup(pattern, (size_t)(star + 1 - pattern)));
		bool found = skip_match(&text, part);

		free(part);
		if (!found)
			return false;
	}
	if (text.len > max_match_bytes(pattern))	/* the last part must match the text's end */
		skip(&text, text.len - max_match_bytes(pattern));
	return start_matches(&text, text.len, pattern);
}

bool
glob_matches(struct rmq_bytes bytes, const char *pattern)
{
	static locale_t bytewise;
	const struct text text = { bytes.data, bytes.len, rmq_utf8(bytes) };
	bool matches;

	escape_locale();
	if (!text.is_utf8) {	/* in a multibyte locale, fnmatch() may fail on binary data */
		if (bytewise == (locale_t)0)
			bytewise = match_allocated(newlocale(LC_ALL_MASK, "C", (locale_t)0));
		uselocale(bytewise);
	}
	matches = text.len <= MAX_WHOLE_BYTES ? start_matches(&text, text.len, pattern) :
	    matches_in_windows(text, pattern);
	uselocale(LC_GLOBAL_LOCALE);
	return matches;
}
