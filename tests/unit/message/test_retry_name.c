/* SPDX-License-Identifier: MIT */
/* The names of retry queues are recognised exactly as they are made. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "message/retry_name.h"

static void
names_and_delays_agree(void **state)
{
	static const struct {
		int64_t		 ms;
		bool		 classic;
		const char	*name;
	} cases[] = {
		{ 1500, false, "a.b.retry.1500ms" }, { 90000, true, "a.b.delay.90s" },
		{ 300000, false, "a.b.retry.5m" }, { 7200000, true, "a.b.delay.2h" },
		{ 86400000, false, "a.b.retry.1d" },
	};
	char name[NAME_BYTES + 1];

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		assert_true(retry_name("a.b", cases[i].ms, cases[i].classic, name));
		assert_string_equal(name, cases[i].name);
		assert_true(retry_name_delay(name, "a.b") == cases[i].ms);
	}
}

static void
other_names_have_no_delay(void **state)
{
	static const char *const names[] = {
		"", "q", "q.dead", "q.retry.", "q.retry.s", "q.retry.5", "q.retry.-5s", "q.retry.5s.dead", "q.wait.5s",
		"q.x.retry.5s", "qq.retry.5s", "q.retry.99999999999999999999d",
	};

	(void)state;
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		assert_true(retry_name_delay(names[i], "q") == -1);
}

static void
dead_queues_are_recognised(void **state)
{
	const struct rmq_bytes queue = rmq_bytes("q");

	(void)state;
	assert_true(retry_name_is_dead(rmq_bytes("q.dead"), &queue));
	assert_true(retry_name_is_dead(rmq_bytes("r.dead"), NULL));
	assert_false(retry_name_is_dead(rmq_bytes("r.dead"), &queue));
	assert_false(retry_name_is_dead(rmq_bytes("q.dead.x"), NULL));
	assert_false(retry_name_is_dead(rmq_bytes("dead"), NULL));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names_and_delays_agree), cmocka_unit_test(other_names_have_no_delay),
		cmocka_unit_test(dead_queues_are_recognised),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
