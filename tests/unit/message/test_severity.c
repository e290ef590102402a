/* SPDX-License-Identifier: MIT */
/* Severities: what users write, and what routing keys say. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#include "message/severity.h"

static int
parsed(const char *text)
{
	return severity_parse(text, strlen(text));
}

static int
of_key(const char *key)
{
	return severity_of_key(key, strlen(key));
}

static void
users_write_long_or_short_names(void **state)
{
	(void)state;
	assert_int_equal(parsed("kern.critical"), 2);
	assert_int_equal(parsed("kern.crit"), 2);
	assert_int_equal(parsed("local7.debug"), SEVERITY_MOST);
	assert_int_equal(parsed("notice"), SEVERITY_USER_NOTICE);
	assert_int_equal(parsed("err"), 11);
	assert_int_equal(parsed("critical.kern"), -1);
	assert_int_equal(parsed("app.info"), -1);
	assert_int_equal(parsed("kern."), -1);
	assert_int_equal(parsed(""), -1);
}

static void
each_priority_has_names(void **state)
{
	char text[40];

	(void)state;
	for (int p = 0; p <= SEVERITY_MOST; p++) {
		snprintf(text, sizeof text, "%s.%s", severity_facility(p), severity_name(p));
		assert_int_equal(parsed(text), p);
		assert_int_equal(of_key(text), p);
	}
}

static void
a_routing_key_says_what_it_can(void **state)
{
	(void)state;
	assert_int_equal(of_key("error"), 11);
	assert_int_equal(of_key("app.web.warn"), 12);
	assert_int_equal(of_key("kern.disk"), 5);
	assert_int_equal(of_key("order.new"), SEVERITY_USER_NOTICE);
	assert_int_equal(of_key(""), SEVERITY_USER_NOTICE);
}

static void
a_routing_key_can_have_the_levels_of_logging_libraries(void **state)
{
	(void)state;
	assert_int_equal(of_key("app.ERROR"), parsed("error"));
	assert_int_equal(of_key("WARN"), parsed("warning"));
	assert_int_equal(of_key("Kern.Info"), parsed("kern.info"));
	assert_int_equal(of_key("app.FATAL"), parsed("critical"));
	assert_int_equal(of_key("trace"), parsed("debug"));
	assert_int_equal(of_key("app.ERROR_OF_A_LONG_KIND"), SEVERITY_USER_NOTICE);
	assert_int_equal(parsed("ERROR"), -1);
	assert_int_equal(parsed("fatal"), -1);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(users_write_long_or_short_names),
		cmocka_unit_test(each_priority_has_names),
		cmocka_unit_test(a_routing_key_says_what_it_can),
		cmocka_unit_test(a_routing_key_can_have_the_levels_of_logging_libraries),
	};

	return cmocka_run_group_tests_name("severity", tests, NULL, NULL);
}
