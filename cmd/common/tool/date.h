/* SPDX-License-Identifier: MIT */
/* date - parses dates in arguments and formats them for output; rmq_data.h describes the accepted syntax */
#ifndef DATE_H
#define DATE_H

#include <rmq.h>

/*
 * Returns how many units of a timestamp make a second: 1 if it has 10 digits, 1000 if it has 13, and so on for 16 and
 * 19.  AMQP prescribes seconds, but many publishers use a finer unit.  Any other number may be a counter, and gives 0.
 */
uint64_t date_unit(uint64_t timestamp);
uint64_t date_seconds(uint64_t timestamp);	/* converts from that unit; a number without one stays as it is */

bool	date_is_recent(uint64_t seconds);	/* whether the Unix time lies in the last ten years or the next one */
bool	date_is_year(uint64_t number);		/* whether it is between 1970 and 2099 */
/* Whether the date is so far in the future that its Unix time was probably given in milliseconds. */
bool	date_is_milliseconds(const struct rmq_date *date);
/* Parses a date, and warns once per run if it looks like a Unix time in milliseconds. */
bool	date_parse_argument(const char *text, struct rmq_date *date);

enum { DATE_TEXT = 48 };
/* Formats milliseconds since 1970 as an RFC 3339 time in UTC. */
void	date_format_ms(int64_t ms, char text[static DATE_TEXT]);
/*
 * If the digits spell a date, as 20261123, 202611230700 and 20261123070000 do, writes it as 2026-11-23 or
 * 2026-11-23T07:00:00 and returns true.
 */
bool	date_expand(uint64_t number, char text[static DATE_TEXT]);
int64_t	date_now_ms(void);	/* since 1970 */

#endif
