/* SPDX-License-Identifier: MIT */
/* --at where clocks are changed: the next time that one shows it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#include "publish/due.h"

enum { HOUR = 3600, DAY = 24 * HOUR };

/* Summer time, where it is this hour now, and began or ends today at an hour; or half a year away: -1. */
static int
live(int hour, int begins, int ends)
{
	time_t now = time(NULL);
	struct tm utc;
	char zone[80];
	int far;

	gmtime_r(&now, &utc);
	far = (utc.tm_yday + 182) % 365;
	(void)snprintf(zone, sizeof zone, "WIN%dSUM,%d/%d,%d/%d", utc.tm_hour - hour + 1,
	    begins < 0 ? far : utc.tm_yday, abs(begins), ends < 0 ? far : utc.tm_yday, abs(ends));
	assert_int_equal(setenv("TZ", zone, 1), 0);
	tzset();
	return utc.tm_min * 60 + utc.tm_sec;	/* of that hour are over */
}

static void
comes_in(char *at, int seconds)
{
	const struct opt *o = opt_due;

	while (o->name == NULL || strcmp(o->name, "at") != 0)
		o++;
	assert_null(o->set(o, at));
	assert_in_range((int)due_seconds() + 2, seconds, seconds + 4);
}

static void
test_an_hour_that_was_left_out(void **state)
{
	int over = live(13, 2, -1);

	(void)state;
	comes_in((char[]){ "02:30" }, DAY - 13 * HOUR - over + 2 * HOUR + HOUR / 2);
}

static void
test_an_hour_that_comes_twice(void **state)
{
	int over = live(12, -1, 13);

	(void)state;
	comes_in((char[]){ "12:59:59" }, HOUR - 1 - over);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_hour_that_was_left_out),
		cmocka_unit_test(test_an_hour_that_comes_twice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
