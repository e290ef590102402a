/* SPDX-License-Identifier: MIT */
/* How much of a message must be written to a pipe, and read from it, before the message is settled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "output/marks.h"

/* Each "|" is a delimiter, and each space ends a message without being part of it.  Cookies count from 1. */
static uint64_t
settled_after(const char *messages, uint64_t written, uint64_t read)
{
	struct output out = { .written = written, .reader = { .tracked = true, .delivered = read } };
	uint64_t cookie = 0;

	for (const char *c = messages; *c != '\0'; c++) {
		if (*c == ' ')
			assert_true(marks_add(&out, ++cookie));
		else
			out.added++;
		if (*c == '|')
			output_mark_delimiter(&out);
	}
	marks_advance(&out);
	free(out.marks);
	return out.settled;
}

static void
only_a_final_delimiter_may_stay_unread(void **state)
{
	static const struct {
		const char	*messages;
		uint64_t	 written, read, settled;
	} rows[] = {
		{ "ab| ", 3, 1, 0 },
		{ "ab| ", 3, 2, 1 },
		{ "ab| ", 2, 2, 0 },
		{ "abc ", 3, 2, 0 },
		{ "abc ", 3, 3, 1 },
		{ "a|c ", 3, 2, 0 },
		{ "| ", 1, 0, 0 },	/* an empty message has nothing else that could be read */
		{ "| ", 1, 1, 1 },
		{ "a| | ", 3, 2, 1 },
		{ "a| b| c| ", 6, 6, 3 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		uint64_t settled = settled_after(rows[i].messages, rows[i].written, rows[i].read);

		if (settled != rows[i].settled)
			fail_msg("row %zu: settled is %ju", i + 1, (uintmax_t)settled);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_final_delimiter_may_stay_unread),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
