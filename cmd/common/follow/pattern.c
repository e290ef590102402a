/* SPDX-License-Identifier: MIT */
/* See pattern.h. */

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "follow/pattern.h"

enum { MAX_EXPANSIONS = 256 };

struct expansion {
	pattern_visitor	*visit;
	void		*arg;
	int		 count;
};

bool
pattern_is_glob(const char *text)
{
	return strpbrk(text, "*?[{") != NULL;
}

/* Returns the first occurrence of one of `characters' that is neither escaped nor inside braces, or NULL. */
static const char *
find(const char *text, const char *characters)
{
	for (int depth = 0; *text != '\0'; text++) {
		if (depth == 0 && strchr(characters, *text) != NULL)
			return text;
		if (*text == '\\' && text[1] != '\0')
			text++;
		else if (*text == '{')
			depth++;
		else if (*text == '}' && depth > 0)
			depth--;
	}
	return NULL;
}

static bool
expand(struct expansion *x, const char *pattern)
{
	const char *open = find(pattern, "{"), *close = open != NULL ? find(open + 1, "}") : NULL, *end;
	char choice[PATH_MAX];

	if (++x->count > MAX_EXPANSIONS) {
		errno = E2BIG;
		return false;
	}
	if (close == NULL)
		return x->visit(pattern, x->arg);
	for (const char *start = open + 1; start <= close; start = end + 1) {
		end = find(start, ",}");
		if (snprintf(choice, sizeof choice, "%.*s%.*s%s", (int)(open - pattern), pattern, (int)(end - start),
		    start, close + 1) >= (int)sizeof choice) {
			errno = ENAMETOOLONG;
			return false;
		}
		if (!expand(x, choice))
			return false;
	}
	return true;
}

bool
pattern_expand(const char *pattern, pattern_visitor *visit, void *arg)
{
	return expand(&(struct expansion){ .visit = visit, .arg = arg }, pattern);
}
