/* SPDX-License-Identifier: MIT */
/* date - dates in arguments and output; rmq_data.h has the grammar */
#ifndef DATE_H
#define DATE_H

#include <rmq.h>

bool	date_is_milliseconds(const struct rmq_date *date);	/* so late that its epoch probably counted those */
bool	date_parse_argument(const char *text, struct rmq_date *date);	/* warns once about such an epoch */

enum { DATE_TEXT = 48 };
void	date_format_ms(int64_t ms, char text[static DATE_TEXT]);	/* since 1970, as RFC 3339 in UTC */

#endif
