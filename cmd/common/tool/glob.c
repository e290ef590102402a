/* SPDX-License-Identifier: MIT */
/*
 * See glob.h.  PCRE2 does the matching, because fnmatch(3) depends on the locale, and glibc's needs five more bytes for
 * each byte of the text.  pcre2_pattern_convert() is not used: it turns "[!a]" into "[^sa]", and refuses a lone "[".
 */

#include <ctype.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <pcre2.h>

#include "tool/glob.h"
#include "tool/tool.h"

struct glob {
	const char	*pattern;
	pcre2_code	*for_bytes;	/* NULL if the pattern is invalid */
	pcre2_code	*for_utf8;	/* NULL if the pattern is not UTF-8, or has neither "?" nor "[" */
	int		 error;		/* PCRE2's code for what is wrong with the pattern, or 0 */
};

/* Writes one byte of the pattern, which a backslash may precede, as a literal.  Returns the rest of the pattern. */
static const char *
convert_literal(const char *at, FILE *regex)
{
	if (*at == '\\' && at[1] != '\0')
		at++;
	if (isascii((unsigned char)*at) && !isalnum((unsigned char)*at))
		putc('\\', regex);
	putc(*at, regex);
	return at + 1;
}

/* Returns the length of a class such as "[:alpha:]" at the start of the text, or 0.  PCRE2 checks its name. */
static size_t
class_length(const char *at)
{
	size_t end;

	if (at[0] != '[' || strspn(at + 1, ":.=") == 0)
		return 0;
	end = 2 + strcspn(at + 2, "[]\\");
	return end > 2 && at[end] == ']' && at[end - 1] == at[1] ? end + 1 : 0;
}

static bool
is_negated(const char *bracket)
{
	return bracket[1] == '!' || bracket[1] == '^';
}

/* Returns the first member of the bracket expression that begins at `at'.  Even a "]" is a member there. */
static const char *
first_member(const char *at)
{
	return is_negated(at) ? at + 2 : at + 1;
}

/* Returns the "]" that closes the "[" at `at', or NULL if that "[" is a literal. */
static const char *
find_closing_bracket(const char *at)
{
	at = first_member(at);
	while (*at != '\0') {
		if (class_length(at) > 0)
			at += class_length(at);
		else
			at += *at == '\\' && at[1] != '\0' ? 2 : 1;
		if (*at == ']')
			return at;
	}
	return NULL;
}

static const char *
convert_brackets(const char *start, const char *end, FILE *regex)
{
	const char *at = first_member(start);

	fputs(is_negated(start) ? "[^" : "[", regex);
	while (at < end) {
		size_t len = class_length(at);

		if (len > 0) {
			fwrite(at, 1, len, regex);
			at += len;
			if (*at == '-')	/* a class cannot begin a range */
				at = convert_literal(at, regex);
		} else if (*at == '-') {
			putc(*at++, regex);
		} else {
			at = convert_literal(at, regex);
		}
	}
	putc(']', regex);
	return end + 1;
}

/*
 * The part between two stars takes its earliest match, which leaves the most text for the others.  (*COMMIT) forbids
 * trying a later one, and so keeps the time linear in the text.
 */
static void
convert(const char *at, FILE *regex)
{
	size_t leading_stars = strspn(at, "*");

	if (leading_stars == 0)
		fputs("\\A", regex);
	else if (at[leading_stars] == '\0')
		return;
	at += leading_stars;
	while (*at != '\0') {
		const char *end = *at == '[' ? find_closing_bracket(at) : NULL;

		if (end != NULL) {
			at = convert_brackets(at, end, regex);
		} else if (*at == '*') {
			at += strspn(at, "*");
			if (*at == '\0')
				return;
			fputs("(*COMMIT).*?", regex);
		} else if (*at == '?') {
			putc('.', regex);
			at++;
		} else {
			at = convert_literal(at, regex);
		}
	}
	fputs("\\z", regex);
}

/* Returns NULL and sets glob->error if the expression is invalid. */
static pcre2_code *
compile_regex(struct glob *glob, const char *regex, uint32_t options)
{
	PCRE2_SIZE offset;
	int error;
	pcre2_code *code = pcre2_compile((PCRE2_SPTR)regex, PCRE2_ZERO_TERMINATED, PCRE2_DOTALL | options, &error,
	    &offset, NULL);

	if (code == NULL) {
		tool_require_memory(error != PCRE2_ERROR_HEAP_FAILED);
		glob->error = error;
		return NULL;
	}
	(void)pcre2_jit_compile(code, PCRE2_JIT_COMPLETE);	/* where that fails, pcre2_match() interprets */
	return code;
}

static struct glob
compile(const char *pattern)
{
	struct glob glob = { pattern };
	char *regex = NULL;
	size_t len;
	FILE *out = open_memstream(&regex, &len);

	tool_require_memory(out != NULL);
	convert(pattern, out);
	tool_require_memory(!ferror(out) && fclose(out) == 0 && regex != NULL);
	glob.for_bytes = compile_regex(&glob, regex, 0);
	if (strpbrk(pattern, "?[") != NULL && rmq_utf8(rmq_bytes(pattern)))
		glob.for_utf8 = compile_regex(&glob, regex, PCRE2_UTF | PCRE2_UCP);
	free(regex);
	return glob;
}

static int
compare_patterns(const void *a, const void *b)
{
	return strcmp(((const struct glob *)a)->pattern, ((const struct glob *)b)->pattern);
}

static const struct glob *
find_or_compile(const char *pattern)
{
	static void *known;
	struct glob *const *found = tfind(&(struct glob){ pattern }, &known, compare_patterns);
	struct glob *glob;
	char *copy;

	if (found != NULL)
		return *found;
	glob = malloc(sizeof *glob);
	copy = strdup(pattern);
	tool_require_memory(glob != NULL && copy != NULL);
	*glob = compile(copy);
	tool_require_memory(tsearch(glob, &known, compare_patterns) != NULL);
	return glob;
}

static bool
matches(const struct glob *glob, struct rmq_bytes text)
{
	static pcre2_match_context *limits;
	static pcre2_match_data *match;
	const pcre2_code *code = glob->for_utf8 != NULL && rmq_utf8(text) ? glob->for_utf8 : glob->for_bytes;
	int result;

	if (glob->error != 0)
		return false;
	if (match == NULL) {
		limits = pcre2_match_context_create(NULL);
		match = pcre2_match_data_create(1, NULL);
		tool_require_memory(limits != NULL && match != NULL);
		pcre2_set_match_limit(limits, UINT32_MAX);	/* each byte that a star skips can count */
	}
	result = pcre2_match(code, text.len > 0 ? text.data : "", text.len, 0, PCRE2_NO_UTF_CHECK, match, limits);
	tool_require_memory(result >= PCRE2_ERROR_NOMATCH);
	return result != PCRE2_ERROR_NOMATCH;
}

const char *
glob_problem(const char *pattern)
{
	static char problem[256];
	PCRE2_UCHAR reason[128];
	int error = find_or_compile(pattern)->error;

	if (error == 0)
		return NULL;
	pcre2_get_error_message(error, reason, sizeof reason);
	snprintf(problem, sizeof problem, "not a valid glob (%s); write \\[ for a literal bracket", (char *)reason);
	return problem;
}

void
glob_check_operand(const char *pattern)
{
	const char *problem = pattern != NULL ? glob_problem(pattern) : NULL;

	if (problem != NULL)
		tool_usage("%s: %s", pattern, problem);
}

bool
glob_matches(struct rmq_bytes text, const char *pattern)
{
	return matches(find_or_compile(pattern), text);
}

bool
glob_matches_once(struct rmq_bytes text, const char *pattern)
{
	struct glob glob = compile(pattern);
	bool result = matches(&glob, text);

	pcre2_code_free(glob.for_bytes);
	pcre2_code_free(glob.for_utf8);
	return result;
}

bool
glob_has_wildcard(const char *text)
{
	return strpbrk(text, "*?[") != NULL;
}
