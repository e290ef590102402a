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
#include "tool/tool.h"

enum { CLASS = -1 };	/* a parse function returns this instead of a byte if it has added a class to the set */
enum { NUL_SUBSTITUTE = 0x1a };	/* ASCII SUB stands for NUL, which would end a string */
enum { MAX_SMALL_COUNT = 12, MAX_SMALL_BITS = 15 };
enum { MAX_NESTING = 1000 };	/* regcomp(3) recurses into each group */

/* glibc scans a line anew from each of its bytes.  musl scans it once, and only gets slower with a leading "^.*". */
#if defined(__GLIBC__)
enum { REGEXEC_RESCANS = true };
#else
enum { REGEXEC_RESCANS = false };
#endif

struct firstline {
	regex_t		 regex;
	locale_t	 bytewise;
};

struct parser {
	const char	*next;
	bool		 set[UCHAR_MAX + 1];
	bool		 negated;
};

/* What a repetition would apply to: a byte, a set of bytes or a group. */
struct atom {
	bool		 bytes[UCHAR_MAX + 1];	/* the bytes with which a match can end after it */
	bool		 overlaps;	/* it can match a byte that precedes it, so a count can begin inside itself */
	bool		 is_dot;
	bool		 leading;	/* a match can begin with it */
};

/* One of the alternatives that a "|" outside parentheses separates. */
struct branch {
	const char	*next, *pattern_end;
	size_t		 depth;		/* of open parentheses */
	size_t		 leading_depth;	/* how many of those a match can begin with */
	bool		 leading;	/* a match can begin at `next', which is in no repeated group */
	struct atom	 atom, previous;
	long		 counted, bits;	/* sums of the minimums and count_bits() of adjacent counts: ".{10}.{1,10}" */
	bool		 unbounded;	/* it has "*", "+" or "{N,}" */
	bool		 wildcard;	/* it has ".*" or the like, other than at its start */
	bool		 large_count;	/* one of these sums has exceeded its limit before any wildcard */
};

static _Noreturn void
refuse(const char *reason)
{
	tool_usage("cannot use the pattern of --multiline: %s", reason);
}

static int
add_class(struct parser *p, const char *name)
{
	wctype_t class = wctype(name);

	if (class == 0)
		refuse("unknown character class");
	for (wint_t c = 1; c <= SCHAR_MAX; c++)
		p->set[c] |= iswctype(c, class) != 0;
	return CLASS;
}

static int
parse_escape(struct parser *p, bool in_brackets)
{
	int c = (unsigned char)p->next[1], lower = in_brackets ? c : tolower(c);

	if (c == 'x' && isxdigit((unsigned char)p->next[2]) && isxdigit((unsigned char)p->next[3])) {
		c = (int)strtol((char[]){ p->next[2], p->next[3], '\0' }, NULL, 16);
		p->next += strlen("\\xHH");
		return c;
	}
	if (c == '\0' || (!ispunct(c) && c != 't' && strchr("dsw", lower) == NULL))
		refuse("a backslash must precede punctuation, d, s, w, t or xHH, or outside brackets D, S or W");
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
		refuse("a [ is not closed");
	if (s[0] == '\\')
		return parse_escape(p, true);
	if (s[0] != '[' || s[1] == '\0' || strchr(":.=", s[1]) == NULL)
		return (unsigned char)*p->next++;
	if (s[1] != ':' && s[2] != '\0' && s[3] == s[1] && s[4] == ']') {
		p->next += strlen("[.x.]");
		return (unsigned char)s[2];
	}
	if (sscanf(s, "[:%6[a-z]:]%n", name, &len) != 1 || len == 0)
		refuse("unknown character class");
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
		if (last < first)
			refuse("a range in brackets is invalid");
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

/* Skips "(", "(?:", "(?<name>" or "(?P<name>". */
static const char *
skip_group_start(const char *s)
{
	int len = 0;

	if (s[1] != '?' || s[2] == ':')
		return s + strlen(s[1] != '?' ? "(" : "(?:");
	s += strlen(s[2] == 'P' ? "(?P" : "(?");
	if (sscanf(s, "<%*[^>=!()]>%n", &len) == EOF || len == 0)
		refuse("(? must begin (?:...), (?<name>...) or (?P<name>...); there are no flags or lookarounds");
	return s + len;
}

/* Returns 0 unless a repetition begins here.  A "{" that begins no count is literal, as in "^{" for JSON. */
static size_t
repetition_length(const char *s)
{
	size_t count = *s == '{' ? strspn(s + 1, "0123456789,") : 0;

	return count > 0 ? 1 + count + (s[1 + count] == '}') : *s == '*' || *s == '+' || *s == '?';
}

static bool
group_is_repeated(const char *s)
{
	struct parser p = { .next = s };
	size_t depth = 0;

	do {
		depth += *p.next == '(';
		depth -= *p.next == ')';
		if (*p.next == '[')
			parse_brackets(&p);
		else if (*p.next == '\\')
			parse_escape(&p, false);
		else
			p.next = *p.next == '(' ? skip_group_start(p.next) : p.next + 1;
	} while (depth > 0 && *p.next != '\0');
	return repetition_length(p.next) > 0;
}

/* glibc needs up to 2^min * (max - min + 1) states for a count that overlaps.  Returns the binary logarithm of that. */
static long
count_bits(long min, long max)
{
	long bits = min;

	for (long range = max - min; range > 0; range /= 2)
		bits++;
	return bits;
}

/* A match can begin anywhere, so an unbounded repetition at its start finds the same lines with its minimum. */
static void
translate_repetition(struct branch *b, size_t len, FILE *out)
{
	const char *s = b->next, *comma = memchr(s, ',', len);
	bool is_count = *s == '{', unbounded = is_count ? s[len - 2] == ',' : *s != '?';
	long min = is_count ? MIN(strtol(s + 1, NULL, 10), USHRT_MAX) : *s == '+';
	long max = comma != NULL && !unbounded ? MIN(strtol(comma + 1, NULL, 10), USHRT_MAX) : min;

	if (unbounded && b->atom.leading && (!is_count || (comma == s + len - 2 && s[len - 1] == '}')))
		fprintf(out, "{%ld,%ld}", min, MAX(min, 1));
	else	/* musl needs the 0 of "{0,4}". */
		fprintf(out, "%c%s%.*s", *s, comma == s + 1 ? "0" : "", (int)len - 1, s + 1);
	b->unbounded |= unbounded;
	b->counted += is_count && b->atom.overlaps ? min : 0;
	b->bits += is_count && b->atom.overlaps && s[-1] != ')' ? count_bits(min, max) : 0;
	b->large_count |= (b->counted > MAX_SMALL_COUNT || b->bits > MAX_SMALL_BITS) && !b->wildcard;
	b->wildcard |= unbounded && b->atom.is_dot && !b->atom.leading;
	b->leading |= b->atom.leading && min == 0;
	for (int c = 0; c <= UCHAR_MAX && min == 0; c++)
		b->atom.bytes[c] |= b->previous.bytes[c];
	b->next += len + (s[len] == '?');	/* a lazy repetition matches the same lines without its "?" */
}

static void
note_atom(struct branch *b, const struct parser *p, bool leading)
{
	b->previous = b->atom;
	b->atom = (struct atom){ .is_dot = *b->next == '.', .leading = leading };
	for (int c = 1; c <= UCHAR_MAX; c++) {
		b->atom.bytes[c] = p->set[c] != p->negated;
		b->atom.overlaps |= b->atom.bytes[c] && b->previous.bytes[c];
	}
}

static void
translate_atom(struct branch *b, FILE *out)
{
	struct parser p = { .next = b->next };
	int c = (unsigned char)*b->next;
	bool is_anchor = c == '^' || c == '$';

	if (c == '[' || c == '\\') {
		if ((c = c == '[' ? parse_brackets(&p) : parse_escape(&p, false)) != CLASS)
			p.set[c] = true;
		p.set[NUL_SUBSTITUTE] |= p.set[0];
		print_set(&p, out);
	} else {
		fprintf(out, "%s%c", c == '{' ? "\\" : "", c);
		p.negated = c == '.';
		p.set[c] = !p.negated;
		p.next++;
	}
	note_atom(b, &p, b->leading && !is_anchor);
	if (!b->atom.is_dot && *p.next != '{')
		b->counted = b->bits = 0;
	b->leading = false;
	b->next = p.next;
}

/* Translates "(", "|" or ")".  Any byte is assumed to precede a later alternative, and to end a group. */
static void
translate_grouping(struct branch *b, FILE *out)
{
	const char *s = b->next;

	fputc(*s, out);
	if (*s == '(') {
		b->leading = b->leading && !group_is_repeated(s);
		b->leading_depth += b->leading;
		b->atom.leading = false;
		if (++b->depth > MAX_NESTING)
			refuse("its groups are nested more than 1000 deep");
	} else {
		note_atom(b, &(struct parser){ .negated = true }, false);
		b->depth -= *s == ')';
		b->leading_depth = MIN(b->leading_depth, b->depth);
		b->leading = *s == '|' ? b->leading_depth == b->depth : b->leading;
	}
	b->next = *s == '(' ? skip_group_start(s) : s + 1;
}

static struct branch
translate_rest(struct branch b, FILE *out)
{
	size_t len;

	while (b.next < b.pattern_end && (*b.next != '|' || b.depth > 0))
		if ((len = repetition_length(b.next)) > 0)
			translate_repetition(&b, len, out);
		else if (*b.next == '(' || *b.next == '|' || (*b.next == ')' && b.depth > 0))
			translate_grouping(&b, out);
		else
			translate_atom(&b, out);	/* an unmatched ")" is literal */
	return b;
}

/*
 * Returns the end of the branch.  With an unbounded repetition, rescanning takes quadratic time, so such a branch is
 * overwritten with a form that matches the same lines, and begins with "^.*".  That is omitted for a large count that
 * overlaps, as in "\d+.{20}x", for which glibc would then cache up to 2^20 states.  After a wildcard it does so anyway.
 */
static const char *
translate_branch(struct branch b, FILE *out)
{
	long start = ftell(out);
	struct branch whole = translate_rest(b, out);

	if (!REGEXEC_RESCANS || !whole.unbounded || whole.large_count || *b.next == '^' ||
	    repetition_length(b.next) > 0 || fseek(out, start, SEEK_SET) == -1)
		return whole.next;
	fputs("^.*", out);
	return translate_rest(b, out).next;
}

/* Recognizes Fluentd's "/^.../" and "/(^...)/", which could match no line if the slashes were literal. */
static bool
is_between_slashes(const char *s)
{
	if (s[strlen(s) - 1] != '/' || *s++ != '/')
		return false;
	while (*s == '(')
		s = skip_group_start(s);
	return *s == '^';
}

static void
translate(const char *pattern, FILE *out)
{
	struct branch b = { .next = pattern, .pattern_end = pattern + strlen(pattern), .leading = REGEXEC_RESCANS };

	if (*pattern == '\0')
		refuse("it is empty");
	if (is_between_slashes(pattern)) {
		b.next++;
		b.pattern_end--;
	}
	while (*(b.next = translate_branch(b, out)) == '|')
		fputc(*b.next++, out);
}

/* Returns the status of regcomp(3). */
static int
compile(struct firstline *f, const char *pattern)
{
	char *posix = NULL;
	size_t len;
	FILE *out = open_memstream(&posix, &len);
	locale_t previous;
	int error;

	if (out == NULL || (f->bytewise = newlocale(LC_ALL_MASK, "C", (locale_t)0)) == (locale_t)0)
		return REG_ESPACE;
	previous = uselocale(f->bytewise);
	translate(pattern, out);
	error = ferror(out);
	if (fclose(out) != 0 || error != 0 || posix == NULL)
		error = REG_ESPACE;
	else
		error = regcomp(&f->regex, posix, REG_EXTENDED | REG_NOSUB);
	uselocale(previous);
	free(posix);
	return error;
}

struct firstline *
firstline_compile(const char *pattern)
{
	struct firstline *f = calloc(1, sizeof *f);
	int error = f != NULL ? compile(f, pattern) : REG_ESPACE;
	char reason[128];

	if (error == REG_ESPACE)
		tool_fail(EX_OSERR, "cannot use the pattern of --multiline: out of memory");
	if (error == 0)
		return f;
	regerror(error, &f->regex, reason, sizeof reason);
	refuse(reason);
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
		*nul = NUL_SUBSTITUTE;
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
