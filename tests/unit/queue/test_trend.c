/* SPDX-License-Identifier: MIT */
/* Sparklines and forecasts from depths that are two seconds apart. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "queue/trend.h"

static const struct {
	const char	*depths, *sparkline, *forecast;
} cases[] = {
	{ "5", "#", "?" },
	{ "5 4 -1", "", "?" },
	{ "0 0", "__", "empty" },
	{ "0 1 60", "_.#", "growing" },
	{ "60 50 40", "#*+", "8s" },
	{ "0 0 60 50", "__#*", "10s" },
	{ "101 100", "#*", "3m20s" },
	{ "2001 2000", "#*", "1h06m" },
	{ "4000000001 4000000000", "#*", ">99d" },
	{ "60 30 30 30 30 30 30 30", "#=======", "steady" },
	{ "60 10 10 10 10 10 20 30", "#:::::-=", "growing" },
	{ "99 1 1 1 1 1 1 1 1 1 1 1 1", "############", "steady" },
};

static void
depths_give_sparkline_and_forecast(void **state)
{
	char text[TREND_TEXT_SIZE];

	(void)state;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		char *rest = (char *)cases[i].depths;
		struct trend t = { 0 };

		for (int64_t ms = 0; *rest != '\0'; ms += 2000)
			trend_add(&t, ms, strtod(rest, &rest));
		trend_sparkline(&t, false, text);
		assert_string_equal(text, cases[i].sparkline);
		trend_forecast(&t, text);
		assert_string_equal(text, cases[i].forecast);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(depths_give_sparkline_and_forecast) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
