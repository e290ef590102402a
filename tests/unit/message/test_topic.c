/* SPDX-License-Identifier: MIT */
/* The relations between two topic patterns agree with what they match among all short keys. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "message/topic.h"

enum { PATTERNS = 1 + 4 + 16 + 64, KEYS = 1 + 3 + 9 + 27 + 81, TEXT_SIZE = 16 };

/* Numbers the sequences of one-letter words, the shortest first. */
static const char *
spell(int number, const char *letters, int count, char text[TEXT_SIZE])
{
	size_t len = 0;

	for (; number > 0; number = (number - 1) / count) {
		text[len++] = letters[(number - 1) % count];
		text[len++] = '.';
	}
	text[len > 0 ? len - 1 : 0] = '\0';
	return text;
}

static void
compare_pair(const char *first, const char *second)
{
	bool overlaps = false, covers = true;
	char text[TEXT_SIZE];

	for (int i = 0; i < KEYS; i++) {
		struct rmq_bytes key = rmq_bytes(spell(i, "abc", 3, text));

		if (topic_compare(second, TOPIC_MATCHES, key)) {
			overlaps = overlaps || topic_compare(first, TOPIC_MATCHES, key);
			covers = covers && topic_compare(first, TOPIC_MATCHES, key);
		}
	}
	assert_int_equal(topic_compare(first, TOPIC_OVERLAPS, rmq_bytes(second)), overlaps);
	assert_true(covers || !topic_compare(first, TOPIC_COVERS, rmq_bytes(second)));
}

static void
all_pairs(void **state)
{
	char first[TEXT_SIZE], second[TEXT_SIZE];

	(void)state;
	for (int i = 0; i < PATTERNS * PATTERNS; i++)
		compare_pair(spell(i / PATTERNS, "ab*#", 4, first), spell(i % PATTERNS, "ab*#", 4, second));
	assert_true(topic_compare("*.*.#", TOPIC_COVERS, rmq_bytes("a.*.#")));
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(all_pairs) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
