/* SPDX-License-Identifier: MIT */
/* See date.h. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "tool/date.h"
#include "tool/hint.h"
#include "tool/tool.h"

uint64_t
date_unit(uint64_t timestamp)
{
	const uint64_t ten_digits = 1000000000, nanoseconds = 1000000000;

	for (uint64_t unit = 1; unit <= nanoseconds; unit *= 1000)
		if (timestamp / unit >= ten_digits && timestamp / unit < 10 * ten_digits)
			return unit;
	return 0;
}

uint64_t
date_seconds(uint64_t timestamp)
{
	uint64_t unit = date_unit(timestamp);

	return unit > 0 ? timestamp / unit : timestamp;
}

bool
date_is_recent(uint64_t seconds)
{
	const uint64_t year = UINT64_C(366) * 86400, now = (uint64_t)time(NULL);

	return seconds <= now + year && seconds + 10 * year >= now;
}

bool
date_is_year(uint64_t number)
{
	return number >= 1970 && number <= 2099;
}

/* The threshold is a time in 1979 if read as milliseconds, and after the year 9999 if read as seconds. */
bool
date_is_milliseconds(const struct rmq_date *date)
{
	return date->seconds >= UINT64_C(300000000000);
}

bool
date_parse_argument(const char *text, struct rmq_date *date)
{
	if (!rmq_date_parse(text, date))
		return false;
	if (date_is_milliseconds(date))
		WARN_ONCE("warning: %s looks like milliseconds, but is taken as seconds since 1970", text);
	return true;
}

void
date_format_ms(int64_t ms, char text[static DATE_TEXT])
{
	time_t seconds = (time_t)(ms / 1000);
	struct tm tm;
	size_t len = gmtime_r(&seconds, &tm) != NULL ? strftime(text, DATE_TEXT, "%Y-%m-%dT%H:%M:%S", &tm) : 0;

	snprintf(text + len, DATE_TEXT - len, ".%03dZ", (int)(ms % 1000));
}

bool
date_expand(uint64_t number, char text[static DATE_TEXT])
{
	char d[sizeof "18446744073709551615"];
	int digits = snprintf(d, sizeof d, "%" PRIu64, number);
	struct rmq_date date;

	if (digits == 8)
		snprintf(text, DATE_TEXT, "%.4s-%.2s-%.2s", d, d + 4, d + 6);
	else if (digits == 12 || digits == 14)
		snprintf(text, DATE_TEXT, "%.4s-%.2s-%.2sT%.2s:%.2s:%.2s", d, d + 4, d + 6, d + 8, d + 10,
		    digits == 14 ? d + 12 : "00");
	else
		return false;
	return date_is_year(strtoull(text, NULL, 10)) && rmq_date_parse(text, &date);
}

int64_t
date_now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
