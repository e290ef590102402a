/* SPDX-License-Identifier: MIT */
/* Dates as tools print them. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>
#include <rmq.h>

#include "seeded.h"

static int
set_up(void **state)
{
	(void)state;
	setenv("TZ", "TEST-5:30", 1);
	tzset();
	return 0;
}

static void
assert_date(const char *text, uint64_t seconds)
{
	struct rmq_date date;

	if (!rmq_date_parse(text, &date) || date.seconds != seconds)
		fail_msg("%s is not %ju", text, (uintmax_t)seconds);
}

static void
spellings_of_one_instant(void **state)
{
	static const char *const texts[] = { "1795417200", "@1795417200", "1795417200.999", "2026-11-23T07:00:00Z",
	    "2026-11-23t07:00z", "2026-11-23T07+00:00", "2026-11-23 07:00:00.123456+00", "2026-11-22T23:00:00-08:00",
	    "2026-11-23T08:30:00,123456789+01:30", "2026-11-23 08:00:00 +0100", "2026-11-23 07:00:00 UTC",
	    "20261123T070000Z", "2026-11-23 12:30", "2026-11-23 7:0Z", " 2026-11-23T07:00:00Z\r" };

	(void)state;
	for (size_t i = 0; i < COUNT(texts); i++)
		assert_date(texts[i], 1795417200);
}

static void
boundaries(void **state)
{
	(void)state;
	assert_date("1970-01-01T00:00:00Z", 0);
	assert_date("1970-1-2", 86400 - 19800);
	assert_date("2024-02-29T00:00:00Z", 1709164800);
	assert_date("2016-12-31T23:59:60Z", 1483228800);
	assert_date("9999-12-31T23:59:59Z", 253402300799);
	assert_date("18446744073709551615", UINT64_MAX);
}

static void
invalid_dates(void **state)
{
	static const char *const texts[] = { "", "@", "x", "-5", "1e9", "1,795", "18446744073709551616", "2026-11",
	    "2026-02-29", "2026-00-10", "2026-13-10", "2026-01-00", "2026-01-32", "26-01-01", "11/12/2026",
	    "2026-01-01T", "2026-01-01T24:00", "2026-01-01T00:60", "2026-01-01T00:00:61", "2026-01-01T10:30.5",
	    "2026-01-01T00:00:00.Z", "2026-01-01T00:00+24:00", "2026-01-01T00:00+00:60", "2026-01-01T00:00+01:",
	    "2026-01-01T00:00Zx", "2026-01-01 5:00 PM", "2026-01-01 05:00 CET", "1970-01-01T00:00:00+00:01" };
	struct rmq_date date;

	(void)state;
	for (size_t i = 0; i < COUNT(texts); i++)
		if (rmq_date_parse(texts[i], &date))
			fail_msg("accepted: %s", texts[i]);
}

static void
random_instants_survive_strftime(void **state)
{
	char texts[4][64];
	struct tm tm;

	(void)state;
	for (int round = 0; round < 5000; round++) {
		time_t instant = seeded_below(INT32_MAX);

		strftime(texts[0], sizeof *texts, "%FT%TZ", gmtime_r(&instant, &tm));
		strftime(texts[1], sizeof *texts, "%F %T", localtime_r(&instant, &tm));
		strftime(texts[2], sizeof *texts, "%F %T.5 %z", &tm);
		strftime(texts[3], sizeof *texts, "%Y%m%dT%H%M%S%z", &tm);
		for (size_t i = 0; i < COUNT(texts); i++)
			assert_date(texts[i], (uint64_t)instant);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(spellings_of_one_instant),
		cmocka_unit_test(boundaries),
		cmocka_unit_test(invalid_dates),
		cmocka_unit_test(random_instants_survive_strftime),
	};

	return cmocka_run_group_tests(tests, set_up, NULL);
}
