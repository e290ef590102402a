/* SPDX-License-Identifier: MIT */
/* See date.h. */

#include <stdio.h>
#include <time.h>

#include "tool/date.h"
#include "tool/tool.h"

/* The threshold is a time in 1979 if read as milliseconds, and after the year 9999 if read as seconds. */
bool
date_is_milliseconds(const struct rmq_date *date)
{
	return date->seconds >= UINT64_C(300000000000);
}

bool
date_parse_argument(const char *text, struct rmq_date *date)
{
	static bool warned;

	if (!rmq_date_parse(text, date))
		return false;
	if (date_is_milliseconds(date) && !warned) {
		tool_warn("warning: %s looks like milliseconds, but is taken as seconds since 1970", text);
		warned = true;
	}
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
