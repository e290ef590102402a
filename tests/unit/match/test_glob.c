/* SPDX-License-Identifier: MIT */
/* A large text is matched in windows, with the result that fnmatch(3) has for all of it. */

#include <fnmatch.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "match/glob.h"

enum { SIZE = (1 << 20) + 100, FIRST_WINDOW_END = 4096 };

static char text[SIZE + 1];

static void
place(size_t offset, const char *word)
{
	while (*word != '\0')
		text[offset++] = *word++;
}

static void
assert_like_fnmatch(const char *pattern)
{
	bool matches = glob_matches((struct rmq_bytes){ SIZE, text }, pattern);

	if (matches != (fnmatch(pattern, text, 0) == 0))
		fail_msg("'%s' %s", pattern, matches ? "matches" : "does not match");
}

static void
patterns(void **state)
{
	static const char *const all[] = { "", "*", "**", "start", "start*", "tart*", "*end", "*en", "?tart*e?d", "s*d",
	    "*one*two*", "*two*one*", "*one*one*", "*one*ne*", "*end*end", "*en*d", "*end*?", "start*start*", "*K?ln*",
	    "*K[äö]ln*", "*K[!ö]ln*", "*a\\*b*", "*a\\*c*", "*a[*]b*", "*a[]*]b*", "*a[!]*]b*", "*a[[:digit:]*]b*",
	    "*a[\\]*]b*", "*[x*end", "*[y*end", "*one\\", "*\\\\*end" };

	(void)state;
	memset(text, '.', SIZE);
	place(0, "start one two Köln a*b [x \\");
	place(SIZE - strlen("end"), "end");
	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		assert_like_fnmatch(all[i]);
}

static void
a_match_may_span_two_windows(void **state)
{
	(void)state;
	for (size_t offset = FIRST_WINDOW_END - 20; offset < FIRST_WINDOW_END + 60; offset++) {
		memset(text, '.', SIZE);
		place(offset, "€€ab€");
		assert_like_fnmatch("*€?a*b?.*");
	}
}

static void
binary_text(void **state)
{
	(void)state;
	memset(text, 0, SIZE);
	place(SIZE / 2, "\x80\x80one");
	assert_true(glob_matches((struct rmq_bytes){ SIZE, text }, "*\x80?one?*"));
	assert_false(glob_matches((struct rmq_bytes){ SIZE, text }, "*one"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(patterns),
		cmocka_unit_test(a_match_may_span_two_windows),
		cmocka_unit_test(binary_text),
	};

	setenv("LC_ALL", "C.UTF-8", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
