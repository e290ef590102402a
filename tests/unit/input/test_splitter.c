/* SPDX-License-Identifier: MIT */
/* Generated JSON streams and CRLF text give the records that they were made of, however they are read. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "input/input.h"

enum { SEEDS = 300, RECORDS = 8 };

#define PICK(array) ((array)[below(sizeof(array) / sizeof(array)[0])])

static uint64_t random_state;
static struct rmq_buffer stream;
static struct span {
	size_t start, len;
} expected[RECORDS];

static size_t
below(size_t limit)
{
	random_state = random_state * UINT64_C(6364136223846793005) + 1;
	return (size_t)(random_state >> 33) % limit;
}

static void
add(const char *text)
{
	assert_true(rmq_buffer_add(&stream, text, strlen(text)));
}

static void
add_record(size_t number, const char *text)
{
	expected[number] = (struct span){ stream.len, strlen(text) };
	add(text);
}

static char *
random_object(size_t flags)
{
	static const char *const strings[] = { "", "}", "]{", "\"", "\\", "\\\"}", "a\nb", "\xef\xbb\xbf", "[," };
	json_t *value = json_pack("{s:s}", "payload", PICK(strings));
	char *text;

	for (size_t depth = below(4); depth > 0; depth--)
		value = json_pack(below(2) ? "{s:[o, {}, n]}" : "{s:o}", PICK(strings), value);
	text = json_dumps(value, flags);
	json_decref(value);
	return text;
}

static void
generate_valid(void)
{
	static const char *const gaps[] = { "", "\n", "\r\n", " \n\t\n", "\n\xef\xbb\xbf", "\n[]\n" };
	static const char *const commas[] = { ",", ", ", ",\r\n", "\n,", "]\n[\n" };
	bool array = below(2);

	add(PICK(gaps));
	add(array ? "[" : "");
	for (size_t i = 0; i < RECORDS; i++) {
		char *text = random_object(JSON_INDENT(below(3)));

		add_record(i, text);
		add(!array ? PICK(gaps) : i < RECORDS - 1 ? PICK(commas) : "]");
		free(text);
	}
}

static void
generate_truncated_lines(void)
{
	for (size_t i = 0; i < RECORDS; i++) {
		char *text = random_object(JSON_COMPACT);

		if (below(2))
			text[1 + below(strlen(text) - 1)] = '\0';
		add_record(i, text);
		add("\n");
		free(text);
	}
}

static void
generate_crlf(void)
{
	static const char *const lines[] = { "", "\r", "\n", "a\nb", "\n\r", "text" };

	add(below(2) ? "\xef\xbb\xbf" : "");
	for (size_t i = 0; i < RECORDS; i++) {
		add_record(i, PICK(lines));
		add("\r\n");
	}
}

static enum input_status
next_record(struct input *in, size_t *offset, struct rmq_bytes *record)
{
	enum input_status status;

	while ((status = input_next(in, record)) == INPUT_MORE) {
		size_t len = 1 + below(below(2) ? 3 : 100);

		if (len > stream.len - *offset)
			len = stream.len - *offset;
		assert_non_null(input_reserve(in));
		assert_true(rmq_buffer_add(&in->buffer, stream.data + *offset, len));
		*offset += len;
		in->at_end = len == 0;
	}
	return status;
}

static size_t
line_at(size_t offset)
{
	size_t line = 1;

	while (offset > 0)
		line += stream.data[--offset] == '\n';
	return line;
}

/* Reads in pieces of random size, and now and then resumes as from a checkpoint. */
static void
check_stream(bool json)
{
	struct input in = { .fd = -1, .delimiter = '\n', .json = json, .crlf = !json, .max_message = 4096 };
	struct rmq_bytes record;
	size_t offset = 0;

	for (size_t i = 0; i < RECORDS; i++) {
		assert_int_equal(next_record(&in, &offset, &record), INPUT_RECORD);
		assert_int_equal(record.len, expected[i].len);
		assert_memory_equal(record.data, stream.data + expected[i].start, record.len);
		assert_int_equal(input_line(&in, i + 1), json ? line_at(expected[i].start) : i + 1);
		if (below(3) == 0) {
			input_restart(&in, input_position(&in));
			offset = (size_t)in.end;
		}
	}
	assert_int_equal(next_record(&in, &offset, &record), INPUT_END);
	assert_int_equal(in.end, stream.len);
	input_close(&in);
}

static void
check_all_seeds(void (*generate)(void), bool json)
{
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		random_state = seed;
		generate();
		check_stream(json);
		rmq_buffer_free(&stream);
	}
}

static void
test_every_layout_gives_the_same_objects(void **state)
{
	(void)state;
	check_all_seeds(generate_valid, true);
}

static void
test_truncated_lines_leave_their_neighbours_intact(void **state)
{
	(void)state;
	check_all_seeds(generate_truncated_lines, true);
}

static void
test_only_crlf_ends_a_record(void **state)
{
	(void)state;
	check_all_seeds(generate_crlf, false);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_layout_gives_the_same_objects),
		cmocka_unit_test(test_truncated_lines_leave_their_neighbours_intact),
		cmocka_unit_test(test_only_crlf_ends_a_record),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
