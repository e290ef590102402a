/* SPDX-License-Identifier: MIT */
/* --multiline: which lines its pattern matches, and how lines are joined into records. */

#include <sys/param.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <ctype.h>
#include <locale.h>
#include <stdio.h>
#include <string.h>

#include "input/input.h"
#include "seeded.h"

static bool
matches(const char *pattern, const char *line, size_t len)
{
	struct firstline *firstline = firstline_compile(pattern);
	bool result = firstline_matches(firstline, (struct rmq_bytes){ len, line });

	firstline_free(firstline);
	return result;
}

static void
test_patterns(void **state)
{
	static const struct {
		const char *pattern, *yes, *no;
	} rows[] = {
		{ "^\\d{4}-", "2026-01", "dddd-01" },		{ "^\\D", "x1", "1x" },
		{ "^\\s", "\tat", "s" },			{ "^\\S", "\xc3\xa4", " x" },
		{ "^\\w+$", "a_Z9", "a-b" },			{ "^\\W", "\xff", "_" },
		{ "^\\t", "\t", "t" },				{ "^[\\d\\t]+$", "1\t2", "d\\t" },
		{ "^[^\\s]", "s", " " },			{ "^[\\w.-]+$", "a-b.c", "a,b" },
		{ "^\\[\\d+\\]", "[12]", "12" },		{ "^[\\[\\]]+$", "][", "\\" },
		{ "^[a\\-z]+$", "a-z", "b" },			{ "^[\\^]", "^", "a" },
		{ "^[\\[-\\^]+$", "[\\]^", "-" },		{ "^[]a]+$", "]a", "b" },
		{ "^[^]a]", "b", "]" },				{ "^[a-]+$", "a-", "b" },
		{ "^[[:upper:][]+$", "A[", "a" },
		{ "^[[\\:]+$", "[:", "a" },			{ "^\\<\\d\\>", "<6>", "6" },
		{ "ERROR|WARN", "x WARN", "INFO" },		{ "^a\\d+?b", "a1b", "ab" },
		{ "^\\(?a", "(a", "((a" },			{ "^$", "", " " },
		{ "^---$", "---\r", "---\r\r" },		{ "^..$", "\xc3\xa4", "\xc3\xa4x" },
		{ "^[\xc3\xa4]$", "\xa4", "\xc3\xa4" },		{ "^[\x80-\xff]", "\xe2", "\x7f" },
		{ "^{", "{", " {" },				{ "^ {2}{\"", "  {\"", " {\"" },
		{ "/api/", "x/api/", "api" },			{ "^(?:ab)+$", "abab", "abb" },
		{ "^\\x1b\\x5B0", "\x1b[0", "x1b[0" },		{ "^\\x2e\\x2a", ".*", "ab" },
		{ "^[\\x7f-\\xff]", "\xc3", "~" },		{ "[^\\x00-\\x20]", "a", " \t" },
		{ "^\\d{1,4}?", "1", "a" },			{ "a{2,}?b", "xaab", "ab" },
		{ "^\\S+ \\S+ . \\d{4}-", "2026-01-31T10:00:00Z stdout F 2026-", "2026-01-31T10:00:00Z stdout F \tat" },
	};

	(void)state;
	for (size_t i = 0; i < 2 * COUNT(rows); i++) {
		const char *pattern = rows[i / 2].pattern, *yes = rows[i / 2].yes, *no = rows[i / 2].no;

		setlocale(LC_CTYPE, i % 2 == 0 ? "C.UTF-8" : "C");
		if (!matches(pattern, yes, strlen(yes)) || matches(pattern, no, strlen(no)))
			fail_msg("%s", pattern);
	}
}

static void
test_escaped_punctuation_is_literal(void **state)
{
	char plain[8], bracketed[8];

	(void)state;
	for (int c = '!'; c <= '~'; c++) {
		snprintf(plain, sizeof plain, "^\\%c$", c);
		snprintf(bracketed, sizeof bracketed, "[\\%c]", c);
		for (char other = ' '; other <= '~' && ispunct(c); other++) {
			assert_int_equal(matches(plain, &other, 1), other == c);
			assert_int_equal(matches(bracketed, &other, 1), other == c);
		}
	}
}

static void
test_first_4_kib_are_matched_past_nul_bytes(void **state)
{
	char line[4097] = { [4095] = 'a', [4096] = 'b' };

	(void)state;
	assert_true(matches("^.+a", line, sizeof line));
	assert_true(matches("\\x00a", line, sizeof line));
	assert_false(matches("^[^\\x00]", line, sizeof line));
	assert_false(matches("b", line, sizeof line));
	assert_false(matches("\\s", line, sizeof line));
}

static struct input
open_input(size_t max_message)
{
	return (struct input){ .fd = -1, .delimiter = '\n', .max_message = max_message,
	    .firstline = firstline_compile("^A") };
}

static void
supply(struct input *in, const char *bytes, size_t len)
{
	assert_non_null(input_reserve(in));
	assert_true(rmq_buffer_add(&in->buffer, bytes, len));
	in->at_end = len == 0;
}

/* The length of the record at the start of a string, by the rules of the manual. */
static size_t
expected_length(const char *text, size_t limit)
{
	size_t len = strcspn(text, "\n"), longer;

	for (; text[len] != '\0' && text[len + 1] != '\0' && text[len + 1] != 'A'; len = longer)
		if ((longer = len + 1 + strcspn(text + len + 1, "\n")) > limit)
			break;
	return len;
}

static void
check_records(const char *text, size_t limit)
{
	struct input in = open_input(limit);
	size_t size = strlen(text), supplied = 0, offset = 0, lines = 0;
	enum input_status status;
	struct rmq_bytes record;
	bool skipping = false;

	while ((status = skipping ? input_skip(&in, &record) : input_next(&in, &record)) != INPUT_END) {
		size_t len = expected_length(text + offset, limit), step = 1 + (size_t)seeded_below(9);

		if (status == INPUT_MORE) {
			supply(&in, text + supplied, MIN(step, size - supplied));
			supplied += MIN(step, size - supplied);
		} else if (status == INPUT_TOO_LONG) {
			assert_true(len > limit);
			skipping = true;
		} else {
			assert_true(skipping || (len <= limit && record.len == len &&
			    memcmp(record.data, text + offset, len) == 0));
			assert_int_equal(input_line(&in, in.records), lines + 1);
			for (size_t end = MIN(offset + len + 1, size); offset < end; offset++)
				lines += text[offset] == '\n';
			assert_int_equal(input_position(&in).offset, offset);
			skipping = false;
		}
	}
	assert_int_equal(offset, size);
	input_close(&in);
}

static void
test_records_do_not_depend_on_the_size_of_reads(void **state)
{
	(void)state;
	for (int round = 0; round < 2000; round++) {
		char text[64] = "";

		for (int64_t i = seeded_below(sizeof text); i > 0; i--)
			text[i - 1] = "\n\nAbb\r"[seeded_below(6)];
		check_records(text, 1 + (size_t)seeded_below(20));
	}
}

static void
test_endless_line_is_not_buffered(void **state)
{
	static const char line[FIRSTLINE_MAX + 1];
	struct input in = open_input(100);
	struct rmq_bytes record;

	(void)state;
	supply(&in, "A\n", 2);
	supply(&in, line, sizeof line);
	assert_int_equal(input_next(&in, &record), INPUT_RECORD);
	assert_int_equal(record.len, 1);
	assert_int_equal(input_next(&in, &record), INPUT_TOO_LONG);
	input_close(&in);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_patterns),
		cmocka_unit_test(test_escaped_punctuation_is_literal),
		cmocka_unit_test(test_first_4_kib_are_matched_past_nul_bytes),
		cmocka_unit_test(test_records_do_not_depend_on_the_size_of_reads),
		cmocka_unit_test(test_endless_line_is_not_buffered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
