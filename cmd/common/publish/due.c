/* SPDX-License-Identifier: MIT */
/* See due.h. */

#include <stdio.h>
#include <time.h>

#include <rmq.h>

#include "publish/due.h"
#include "tool/date.h"

#define MOST (INT64_C(86400000) * DUE_DAYS)	/* ms */

static opt_set set_delay, set_at;

static struct {
	enum { NOW, AFTER, AT } how;
	int64_t	 ms;	/* from when it is sent, or as rmq_now() tells */
} due;

const struct opt opt_due[] = {
	{ .help = "Delay" },
	{ 0, "delay", "TIME", set_delay, &due, "deliver the messages after this time: 30, 10m, 2h, 1d",
	    .max = MOST, .common = true },
	{ 0, "at", "TIME", set_at, &due,
	    "deliver the messages at HH:MM[:SS], an ISO 8601 date, or seconds since 1970" },
	{ 0 }
};

static const char *
set_delay(const struct opt *o, char *arg)
{
	const struct opt it = { .to = &due.ms, .max = o->max };

	due.how = AFTER;
	return opt_seconds(&it, arg);
}

static time_t
on_day(struct tm tm, int days)
{
	tm.tm_mday += days;
	tm.tm_isdst = -1;
	return mktime(&tm);
}

/* The next time that a clock shows this.  An hour may come twice: so it is looked for as the clock goes now, first. */
static bool
read_time_of_day(const char *text, time_t *t)
{
	time_t now = time(NULL);
	struct tm shown, tm;

	if (localtime_r(&now, &shown) == NULL)
		return false;
	if (!rmq_date_parse_clock(text, &shown))
		return false;
	tm = shown;
	*t = mktime(&tm);
	if (*t > now && tm.tm_hour == shown.tm_hour)
		return true;
	*t = on_day(shown, 0);
	if (*t <= now)
		*t = on_day(shown, 1);
	return true;
}

static const char *
set_at(const struct opt *o, char *arg)
{
	static char too_late[40];
	struct timespec now;
	struct rmq_date date = { 0 };
	int64_t from_now;
	time_t t;

	(void)o;
	if (read_time_of_day(arg, &t))
		date.seconds = (uint64_t)t;
	else if (!date_parse_argument(arg, &date))
		return "not a time (17:30, 2027-01-31, \"2027-01-31 17:30\")";
	clock_gettime(CLOCK_REALTIME, &now);
	from_now = date.seconds > INT64_MAX / 1000 ? INT64_MAX :
	    ((int64_t)date.seconds - now.tv_sec) * 1000 + date.nanoseconds / 1000000 - now.tv_nsec / 1000000;
	snprintf(too_late, sizeof too_late, "more than %d days from now", DUE_DAYS);
	if (from_now <= 0 || from_now > MOST)
		return from_now <= 0 ? "that time is in the past" : too_late;
	due.how = AT;
	due.ms = rmq_now() + from_now;
	return NULL;
}

bool
due_later(void)
{
	return due.how != NOW;
}

unsigned
due_seconds(void)
{
	int64_t ms = due.how == AT ? due.ms - rmq_now() : due.ms;

	return ms > 0 ? (unsigned)((ms + 999) / 1000) : 0;
}
