/* SPDX-License-Identifier: MIT */
/* The requests and answers of resident handlers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "worker/runner/protocol.h"

static void
valid_answers(void **state)
{
	static const struct {
		const char	*line, *text;
		int64_t		 after_ms;
		int		 status;
		bool		 is_reply;
	} cases[] = {
		{ "7 0", "", 0, 0, false },
		{ "7 255\r", "", 0, 255, false },
		{ "7 1  two blanks ", " two blanks ", 0, 1, false },
		{ "7 75 after=1.5s", "", 1500, 75, false },
		{ "7 75 after=2m base64:YQpi", "a\nb", 120000, 75, false },
		{ "7 0 after=lunch", "after=lunch", 0, 0, false },
		{ "7 75 after=2m", "after=2m", 0, 75, true },
		{ "7 0 base64:", "", 0, 0, true },
	};
	struct protocol_answer answer;

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		assert_null(protocol_parse(rmq_bytes(cases[i].line), cases[i].is_reply, &answer));
		assert_int_equal(answer.id, 7);
		assert_int_equal(answer.status, cases[i].status);
		assert_int_equal(answer.after_ms, cases[i].after_ms);
		assert_true(rmq_buffer_add(&answer.text, "", 1));
		assert_string_equal(answer.text.data, cases[i].text);
		rmq_buffer_free(&answer.text);
	}
}

static const char *
complaint(const char *line)
{
	struct protocol_answer answer;

	return protocol_parse(rmq_bytes(line), false, &answer);
}

static void
malformed_answers(void **state)
{
	static const char *const lines[] = { "", "7", "7 ", " 7 0", "7 -1", "7 0x", "7\t0", "18446744073709551623 0" };

	(void)state;
	for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
		assert_string_equal(complaint(lines[i]), "expected ID STATUS [TEXT]");
	assert_string_equal(complaint("7 256"), "STATUS must be 0 to 255");
	assert_string_equal(complaint("7 75 after=soon"), "after= needs a duration such as 30s");
	assert_string_equal(complaint("7 0 base64:?"), "TEXT is not valid base64");
}

static void
unicode_line_separators_are_escaped(void **state)
{
	const struct rmq_delivery d = { .body = rmq_bytes("\u20ac\u2028\u2029x\u2028") };
	const struct environ_source message = { .delivery = &d, .properties = &(struct rmq_properties){ .has = 0 } };
	struct rmq_buffer line = { 0 };

	(void)state;
	assert_true(protocol_request(7, &message, &line) && rmq_buffer_add(&line, "", 1));
	assert_string_equal(strstr(line.data, "\"payload\""),
	    "\"payload\":\"\u20ac\\u2028\\u2029x\\u2028\",\"payload_encoding\":\"string\",\"attempt\":1}\n");
	rmq_buffer_free(&line);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(valid_answers),
		cmocka_unit_test(malformed_answers),
		cmocka_unit_test(unicode_line_separators_are_escaped),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
