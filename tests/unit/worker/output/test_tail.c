/* SPDX-License-Identifier: MIT */
/* The last words of a command. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "worker/output/tail.h"

static char *
words(const char *data, size_t len)
{
	struct tail t = { 0 };

	tail_keep(&t, data, len / 2);
	tail_keep(&t, data + len / 2, len - len / 2);
	return tail_text(&t);
}

static void
last_words_are_kept(void **state)
{
	char data[8000];
	static const char end[] = { 'e', 'n', 'd' };
	char *text;

	(void)state;
	assert_null(words("", 0));
	assert_null(words("\n", 1));
	text = words("no such file\n", 13);
	assert_string_equal(text, "no such file");
	free(text);
	text = words("a\nb\033", 4);
	assert_string_equal(text, "a\\nb\\033");
	free(text);
	memset(data, 'x', sizeof data);
	text = words(data, sizeof data);
	assert_int_equal(strlen(text), TAIL_SIZE);
	free(text);
	memset(data, '\377', sizeof data);
	memcpy(data + sizeof data - sizeof end, end, sizeof end);
	text = words(data, sizeof data);
	assert_in_range(strlen(text), TAIL_SIZE - 4, TAIL_SIZE);
	assert_string_equal(text + strlen(text) - 3, "end");
	free(text);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(last_words_are_kept),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
