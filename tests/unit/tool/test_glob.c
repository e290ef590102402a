/* SPDX-License-Identifier: MIT */
/* Globs mean what they mean to fnmatch(3), and match UTF-8 characters although this program has no locale. */

#include <fnmatch.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "tool/glob.h"

#define COUNT(array) (sizeof (array) / sizeof *(array))

enum { LARGE = 15 * 1000 * 1000 };

/* Writes the digits of `number', in a base of `count' without a zero, as pieces.  Each sequence has one number. */
static void
spell(char *to, size_t size, size_t number, const char *const *pieces, size_t count)
{
	for (*to = '\0'; number > 0; number = (number - 1) / count)
		strlcat(to, pieces[(number - 1) % count], size);
}

static void
short_patterns_match_as_in_fnmatch(void **state)
{
	static const char *const tokens[] = { "*", "?", "a", "s", "\\*", "[!a]", "[*-a]" };
	static const char *const letters[] = { "a", "s", "*", "\n" };
	enum { UP_TO_FOUR_TOKENS = 7 + 49 + 343 + 2401, UP_TO_FOUR_LETTERS = 4 + 16 + 64 + 256 };
	char pattern[32], text[8];

	(void)state;
	for (size_t p = 0; p <= UP_TO_FOUR_TOKENS; p++) {
		spell(pattern, sizeof pattern, p, tokens, COUNT(tokens));
		for (size_t t = 0; t <= UP_TO_FOUR_LETTERS; t++) {
			spell(text, sizeof text, t, letters, COUNT(letters));
			if (glob_matches(rmq_bytes(text), pattern) != (fnmatch(pattern, text, 0) == 0))
				fail_msg("'%s' on '%s'", pattern, text);
		}
	}
}

static void
examples(void **state)
{
	static const struct {
		const char *pattern, *yes, *no;
	} rows[] = {
		{ "K?ln", "Köln", "Koeln" },		{ "K[äö]ln", "Köln", "Küln" },
		{ "K[!ö]ln", "Käln", "Köln" },		{ "[α-ω]", "λ", "Λ" },
		{ "[[:upper:]]*", "Ärger", "ärger" },	{ "?", "€", "ab" },
		{ "K?ln", "K\xf6ln", "K\xf6\xf6ln" },	{ "\xc3?", "ö", "o" },
		{ "??\xff", "ö\xff", "öö\xff" },	{ "[^a]", "s", "a" },
		{ "[]a]", "]", "b" },			{ "[!]]", "a", "]" },
		{ "[a-]", "-", "b" },			{ "[a\\-c]", "-", "b" },
		{ "[\\]]", "]", "\\" },			{ "[[:digit:]-z]", "-", "a" },
		{ "[:alpha:]", ":", "b" },		{ "[[]", "[", "]" },
		{ "*[ERROR*", "x [ERROR] y", "ERROR" },	{ "[]", "[]", "" },
		{ "[!", "[!", "a" },			{ "C:\\", "C:\\", "C:" },
		{ "\\d", "d", "1" },			{ "(a|b)+.^${1}#", "(a|b)+.^${1}#", "a" },
		{ "*/?", "a/b/.", "a/" },		{ "**/a", "/a", "a" },
		{ "[[:x].[y:]]", "x.y]", "xzy]" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT(rows); i++) {
		const char *pattern = rows[i].pattern;

		assert_null(glob_problem(pattern));
		if (!glob_matches(rmq_bytes(rows[i].yes), pattern) || glob_matches(rmq_bytes(rows[i].no), pattern))
			fail_msg("'%s'", pattern);
		assert_true(glob_matches_once(rmq_bytes(rows[i].yes), pattern));
	}
	assert_true(glob_matches(rmq_bytes(NULL), "*"));
}

static void
an_invalid_pattern_is_named_and_matches_nothing(void **state)
{
	static const char *const patterns[] = { "[z-a]", "[ö-ä]", "[[:foo:]]", "[[=a=]]" };

	(void)state;
	for (size_t i = 0; i < COUNT(patterns); i++) {
		assert_non_null(strstr(glob_problem(patterns[i]), "not a valid glob ("));
		assert_false(glob_matches(rmq_bytes("a"), patterns[i]));
		assert_false(glob_matches_once(rmq_bytes("a"), patterns[i]));
	}
}

/* With backtracking, the last pattern would not finish. */
static void
a_large_text_reaches_no_limit(void **state)
{
	char *data = calloc(LARGE + 1, 1);
	const struct rmq_bytes text = { LARGE, data };

	(void)state;
	assert_non_null(data);
	memset(data, 'a', LARGE / 2);
	strlcpy(data + LARGE - strlen("Köln"), "Köln", sizeof "Köln");
	assert_true(glob_matches(text, "a*?K?ln"));
	assert_false(glob_matches(text, "a*K??ln"));
	assert_false(glob_matches(text, "*a*a*a*a*a*K"));
	free(data);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(short_patterns_match_as_in_fnmatch),
		cmocka_unit_test(examples),
		cmocka_unit_test(an_invalid_pattern_is_named_and_matches_nothing),
		cmocka_unit_test(a_large_text_reaches_no_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
