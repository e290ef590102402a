/* SPDX-License-Identifier: MIT */
/* The parser of dates.  Each function that takes a cursor advances it past what it has read. */

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include <rmq.h>

static const char digits[] = "0123456789", blanks[] = " \t\r\n";

static bool
at_end(const char *text)
{
	return text[strspn(text, blanks)] == '\0';
}

static bool
skip(const char **cursor, const char *word)
{
	if (strncasecmp(*cursor, word, strlen(word)) != 0)
		return false;
	*cursor += strlen(word);
	return true;
}

static bool
read_digits(const char **cursor, int min_digits, int max_digits, int *value)
{
	int count = 0;

	for (*value = 0; count < max_digits && isdigit((unsigned char)**cursor); count++)
		*value = *value * 10 + (*(*cursor)++ - '0');
	return count >= min_digits;
}

static uint32_t
read_fraction(const char **cursor, const char *separators)
{
	uint32_t nanoseconds = 0, weight = 100000000;

	if (strspn(*cursor, separators) != 1 || !isdigit((unsigned char)(*cursor)[1]))
		return 0;
	for (++*cursor; isdigit((unsigned char)**cursor); ++*cursor, weight /= 10)
		nanoseconds += (uint32_t)(**cursor - '0') * weight;
	return nanoseconds;
}

static bool
read_day(const char **cursor, struct tm *tm)
{
	const char *separator = strspn(*cursor, digits) == 8 ? "" : "-";
	struct tm normalized;

	if (!read_digits(cursor, 4, 4, &tm->tm_year) || !skip(cursor, separator) ||
	    !read_digits(cursor, 1, 2, &tm->tm_mon) || !skip(cursor, separator) ||
	    !read_digits(cursor, 1, 2, &tm->tm_mday))
		return false;
	tm->tm_year -= 1900;
	tm->tm_mon--;
	normalized = *tm;
	return timegm(&normalized) != -1 && normalized.tm_mday == tm->tm_mday && normalized.tm_mon == tm->tm_mon;
}

/* Reads a time of day.  Returns how many of hour, minute and second are present, or 0 if the time is invalid. */
static int
read_clock(const char **cursor, struct tm *tm)
{
	int *const parts[] = { &tm->tm_hour, &tm->tm_min, &tm->tm_sec }, count = 0;
	bool basic = strspn(*cursor, digits) > 2;

	tm->tm_min = tm->tm_sec = 0;
	do {
		if (!read_digits(cursor, basic ? 2 : 1, 2, parts[count++]))
			return 0;
	} while (count < 3 && (basic ? isdigit((unsigned char)**cursor) != 0 : skip(cursor, ":")));
	return tm->tm_hour <= 23 && tm->tm_min <= 59 && tm->tm_sec <= 60 ? count : 0;
}

/* Parses a time zone such as "Z" or "+01:00" into its offset in seconds east of UTC. */
static bool
parse_zone(const char *text, int *offset)
{
	int sign, hours, minutes = 0;

	*offset = 0;
	skip(&text, " ");
	if (skip(&text, "Z") || skip(&text, "UTC") || skip(&text, "GMT"))
		return at_end(text);
	sign = *text == '-' ? -1 : 1;
	if ((!skip(&text, "+") && !skip(&text, "-")) || !read_digits(&text, 2, 2, &hours))
		return false;
	if ((skip(&text, ":") || !at_end(text)) && !read_digits(&text, 2, 2, &minutes))
		return false;
	*offset = sign * (hours * 3600 + minutes * 60);
	return hours <= 23 && minutes <= 59 && at_end(text);
}

static bool
parse_calendar(const char *text, struct rmq_date *date)
{
	struct tm tm = { .tm_isdst = -1 };
	int parts = 0, offset;
	time_t seconds = -1;

	if (!read_day(&text, &tm))
		return false;
	if (!at_end(text)) {
		if (!skip(&text, "T") && !skip(&text, " "))
			return false;
		text += strspn(text, blanks);
		if ((parts = read_clock(&text, &tm)) == 0)
			return false;
	}
	date->nanoseconds = parts == 3 ? read_fraction(&text, ".,") : 0;
	if (at_end(text))
		seconds = mktime(&tm);
	else if (parse_zone(text, &offset))
		seconds = timegm(&tm) - offset;
	date->seconds = (uint64_t)seconds;
	return seconds >= 0;
}

static bool
parse_epoch(const char *text, struct rmq_date *date)
{
	text += *text == '@' || *text == '+';
	if (!isdigit((unsigned char)*text))
		return false;
	errno = 0;
	date->seconds = strtoull(text, NULL, 10);
	text += strspn(text, digits);
	date->nanoseconds = read_fraction(&text, ".");
	return errno == 0 && at_end(text);
}

bool
rmq_date_parse(const char *text, struct rmq_date *date)
{
	text += strspn(text, blanks);
	return parse_epoch(text, date) || parse_calendar(text, date);
}

bool
rmq_date_parse_clock(const char *text, struct tm *tm)
{
	text += strspn(text, blanks);
	return strchr(text, ':') != NULL && read_clock(&text, tm) >= 2 && at_end(text);
}
