/* SPDX-License-Identifier: MIT */
/*
 * See firstline.h.  The C libraries disagree about escapes, and POSIX has none inside brackets.  So each escape and
 * bracket expression is parsed into a set of bytes, and given to regcomp(3) as a bracket expression of plain ranges.
 */

#include <sys/param.h>

#include <ctype.h>
#include <limits.h>
#include <locale.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wctype.h>

#include "input/firstline.h"
#include "tool/encoding.h"

enum { CLASS = -1, INVALID = -2 };	/* results of the parse functions other than a byte value */

struct firstline {
	regex_t		 regex;
	locale_t	 bytewise;
};

struct parser {
	const char	*next;
	struct rmq_error *why;
	bool		 set[UCHAR_MAX + 1];
	bool		 negated;
};

static int
invalid(struct parser *p, const char *reason)
{
	rmq_fail(p->why, RMQ_USAGE, 0, "%s", reason);
	return INVALID;
}

static int
add_class(struct parser *p, const char *name)
{
	wctype_t class = wctype(name);

	if (class == 0)
		return invalid(p, "unknown character class");
	for (wint_t c = 1; c <= SCHAR_MAX; c++)
		p->set[c] |= iswctype(c, class) != 0;
	return CLASS;
}

/* Each parse function returns a byte value, INVALID, or CLASS if it has added a character class to p->set. */
static int
parse_escape(struct parser *p, bool in_brackets)
{
	int c = (unsigned char)p->next[1], lower = in_brackets ? c : tolower(c);

	if (c == '\0' || (!ispunct(c) && c != 't' && strchr("dsw", lower) == NULL))
		return invalid(p, "a backslash must precede punctuation, d, s, w or t, or outside brackets D, S or W");
	p->next += 2;
	if (ispunct(c) || c == 't')
		return c == 't' ? '\t' : c;
	p->negated |= c != lower;
	p->set['_'] |= lower == 'w';
	return add_class(p, lower == 'd' ? "digit" : lower == 's' ? "space" : "alnum");
}

static int
parse_member(struct parser *p)
{
	const char *s = p->next;
	char name[sizeof "xdigit"];
	int len = 0;

	if (s[0] == '\0')
		return invalid(p, "a [ is not closed");
	if (s[0] == '\\')
		return parse_escape(p, true);
	if (s[0] != '[' || s[1] == '\0' || strchr(":.=", s[1]) == NULL)
		return (unsigned char)*p->next++;
	if (s[1] != ':' && s[2] != '\0' && s[3] == s[1] && s[4] == ']') {
		p->next += strlen("[.x.]");
		return (unsigned char)s[2];
	}
	if (sscanf(s, "[:%6[a-z]:]%n", name, &len) != 1 || len == 0)
		return invalid(p, "unknown character class");
	p->next += len;
	return add_class(p, name);
}

static int
parse_brackets(struct parser *p)
{
	p->negated = p->next[1] == '^';
	p->next += p->negated ? 2 : 1;
	do {
		int first = parse_member(p), last = first;

		if (first >= 0 && p->next[0] == '-' && p->next[1] != ']') {
			p->next++;
			last = parse_member(p);
		}
		if (last < first || last == INVALID)
			return last == INVALID ? INVALID : invalid(p, "a range in brackets is invalid");
		for (int c = MAX(first, 0); c <= last; c++)
			p->set[c] = true;
	} while (*p->next != ']');
	p->next++;
	return CLASS;
}

/*
 * Writes the set as a POSIX bracket expression, in which "]" must come first, and "[", "^" and "-" last.  A newline,
 * which no line contains, is included so that a literal "^" is never first.
 */
static void
print_set(const struct parser *p, FILE *out)
{
	fprintf(out, "[%s%s\n", p->negated ? "^" : "", p->set[']'] ? "]" : "");
	for (int c = 1; c <= UCHAR_MAX; c++) {
		int first = c;

		while (c <= UCHAR_MAX && p->set[c] && strchr("][^-", c) == NULL)
			c++;
		if (c > first)
			fprintf(out, "%c-%c", first, c - 1);
	}
	fprintf(out, "%s%s%s]", p->set['['] ? "[" : "", p->set['^'] ? "^" : "", p->set['-'] ? "-" : "");
}

static bool
translate(const char *pattern, FILE *out, struct rmq_error *why)
{
	while (*pattern != '\0') {
		struct parser p = { .next = pattern, .why = why };
		int c;

		if (pattern[0] == '(' && pattern[1] == '?')
			return rmq_fail(why, RMQ_USAGE, 0, "POSIX has no (?...); use plain parentheses");
		if (*pattern != '\\' && *pattern != '[') {
			fputc(*pattern, out);
			/* The "?" of a lazy repetition such as "+?" is dropped: the same lines match without it. */
			pattern += strchr("*+?", pattern[0]) != NULL && pattern[1] == '?' ? 2 : 1;
			continue;
		}
		if ((c = *pattern == '[' ? parse_brackets(&p) : parse_escape(&p, false)) == INVALID)
			return false;
		if (c != CLASS)
			p.set[c] = true;
		print_set(&p, out);
		pattern = p.next;
	}
	return true;
}

static bool
compile(regex_t *regex, const char *pattern, struct rmq_error *why)
{
	char *posix = NULL, reason[128];
	size_t len;
	FILE *out = open_memstream(&posix, &len);
	bool valid = out == NULL || translate(pattern, out, why), written = out != NULL && !ferror(out);
	int error = REG_ESPACE;

	if (out != NULL && fclose(out) == 0 && written && valid && posix != NULL)
		error = regcomp(regex, posix, REG_EXTENDED | REG_NOSUB);
	free(posix);
	if (!valid || error == 0)
		return valid;
	regerror(error, regex, reason, sizeof reason);
	return rmq_fail(why, error == REG_ESPACE ? RMQ_SYSTEM : RMQ_USAGE, 0, "%s", reason);
}

struct firstline *
firstline_compile(const char *pattern, struct rmq_error *why)
{
	struct firstline *f = calloc(1, sizeof *f);
	locale_t previous;
	bool compiled;

	if (f == NULL || (f->bytewise = newlocale(LC_ALL_MASK, "C", (locale_t)0)) == (locale_t)0) {
		free(f);
		rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
		return NULL;
	}
	previous = uselocale(f->bytewise);
	compiled = *pattern != '\0' ? compile(&f->regex, pattern, why) : rmq_fail(why, RMQ_USAGE, 0, "it is empty");
	uselocale(previous);
	if (compiled)
		return f;
	freelocale(f->bytewise);
	free(f);
	return NULL;
}

/* The line is copied, because musl has no REG_STARTEND. */
bool
firstline_matches(const struct firstline *f, struct rmq_bytes line)
{
	size_t len = MIN(encoding_line_length(line.data, line.len), FIRSTLINE_MAX);
	locale_t previous = uselocale(f->bytewise);
	char text[FIRSTLINE_MAX + 1];
	bool matches;

	memcpy(text, line.data, len);
	text[len] = '\0';
	for (char *nul = text; (nul += strlen(nul)) < text + len;)
		*nul = '\x1a';	/* replaces NUL, which would end the string, with ASCII SUB */
	matches = regexec(&f->regex, text, 0, NULL, 0) == 0;
	uselocale(previous);
	return matches;
}

void
firstline_free(struct firstline *f)
{
	if (f == NULL)
		return;
	regfree(&f->regex);
	freelocale(f->bytewise);
	free(f);
}
