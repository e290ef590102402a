/* SPDX-License-Identifier: MIT */
/* The JSON scanner, with jansson as the reference. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <jansson.h>

#include "match/compare.h"
#include "match/jsonscan.h"
#include "seeded.h"

static json_t *
random_value(int depth)
{
	static const char *const strings[] = { "", "a", "b c", "\"", "\\", "]},", "\n", "\xc3\xa4" };
	static const char *const scalars[] = { "true", "false", "null", "0", "-17", "0.5", "-2.5e-9" };
	int64_t kind = seeded_below(depth > 0 ? 6 : 2);
	json_t *container;

	if (kind < 2)
		return kind == 0 ? json_string(PICK(strings)) : json_loads(PICK(scalars), JSON_DECODE_ANY, NULL);
	container = kind < 4 ? json_array() : json_object();
	for (int64_t n = seeded_below(4); n > 0; n--) {
		json_t *item = random_value(depth - 1);

		if (json_is_array(container))
			json_array_append_new(container, item);
		else
			json_object_set_new(container, PICK(strings), item);
	}
	return container;
}

static void
equality_ignores_layout_and_agrees_with_jansson(void **state)
{
	(void)state;
	for (int round = 0; round < 4000; round++) {
		json_t *a = random_value(round % 4), *b = round % 3 == 0 ? json_incref(a) : random_value(round % 4);
		char *compact = json_dumps(a, JSON_ENCODE_ANY | JSON_COMPACT);
		char *pretty = json_dumps(b, JSON_ENCODE_ANY | JSON_INDENT(2) | JSON_SORT_KEYS | JSON_ENSURE_ASCII);

		assert_int_equal(json_equal(a, b),
		    compare_json_equal(jsonscan_document(rmq_bytes(compact)), jsonscan_document(rmq_bytes(pretty))));
		free(compact);
		free(pretty);
		json_decref(a);
		json_decref(b);
	}
}

static void
mutated_documents_are_valid_as_in_jansson(void **state)
{
	static const char replacements[] = "{}[],:\"\\ 0-.tn\n";

	(void)state;
	for (int round = 0; round < 10000; round++) {
		json_t *value = random_value(3);
		char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_ENSURE_ASCII), replacement = PICK(replacements);

		json_decref(value);
		text[seeded_below(strlen(text))] = replacement;
		value = json_loads(text, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
		if ((value == NULL) != (jsonscan_document(rmq_bytes(text)).data == NULL))
			fail_msg("%s", text);
		json_decref(value);
		free(text);
	}
}

static void
nesting_is_limited(void **state)
{
	char text[2 * (JSONSCAN_MAX_DEPTH + 1)];

	(void)state;
	memset(text, ']', sizeof text);
	memset(text, '[', sizeof text / 2);
	assert_null(jsonscan_document((struct rmq_bytes){ sizeof text, text }).data);
	assert_non_null(jsonscan_document((struct rmq_bytes){ sizeof text - 2, text + 1 }).data);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(equality_ignores_layout_and_agrees_with_jansson),
		cmocka_unit_test(mutated_documents_are_valid_as_in_jansson),
		cmocka_unit_test(nesting_is_limited),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
