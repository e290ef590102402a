/* SPDX-License-Identifier: MIT */
/* date - parses dates in arguments and formats them for output; rmq_data.h describes the accepted syntax */
#ifndef DATE_H
#define DATE_H

#include <rmq.h>

/* Whether the date is so far in the future that its Unix time was probably given in milliseconds. */
bool	date_is_milliseconds(const struct rmq_date *date);
/* Parses a date, and warns once per run if it looks like a Unix time in milliseconds. */
bool	date_parse_argument(const char *text, struct rmq_date *date);

enum { DATE_TEXT = 48 };
/* Formats milliseconds since 1970 as an RFC 3339 time in UTC. */
void	date_format_ms(int64_t ms, char text[static DATE_TEXT]);

#endif
