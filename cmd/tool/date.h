/* SPDX-License-Identifier: MIT */
/*
 * date - points in time, as tools print them
 *
 *	2026-11-23  2026-11-23 07:00		local time
 *	2026-11-23T07:00:00.5+01:00		also with Z, UTC, +01 or +0100, and with a blank before the zone
 *	20261123T070000Z			ISO 8601 basic format
 *	1795417200  @1795417200.5		seconds since 1970
 */
#ifndef DATE_H
#define DATE_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

struct date {
	uint64_t	 seconds;	/* since 1970; earlier dates are refused */
	uint32_t	 nanoseconds;
};

bool	date_parse(const char *text, struct date *date);
/* The same for an argument: warns once about an epoch so large that it is probably in milliseconds. */
bool	date_parse_argument(const char *text, struct date *date);
bool	date_is_milliseconds(const struct date *date);
/* HH:MM[:SS]; sets only these three members. */
bool	date_parse_clock(const char *text, struct tm *tm);

#endif
