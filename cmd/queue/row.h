/* SPDX-License-Identifier: MIT */
/* row - what is known of one queue at one moment */
#ifndef ROW_H
#define ROW_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

enum row_metric { ROW_READY, ROW_UNACKED, ROW_CONSUMERS, ROW_RATE_IN, ROW_RATE_OUT, ROW_METRICS };
#define ROW_UNKNOWN (-1.0)

struct row {
	const char	*name, *type;
	double		 metrics[ROW_METRICS];	/* negative: unknown */
	double		 held;			/* see statistics_held() */
	double		 delayed, dead_letters;	/* its two parts */
};

double		 row_number(const json_t *object, const char *name);	/* a member, or ROW_UNKNOWN */
double		 row_rate(const json_t *queue, const char *name);	/* of a member of "message_stats" */
json_t		*row_count_json(double count);				/* null if unknown */
json_t		*row_rate_json(double rate);
struct row	 row_from_api(const char *name, const json_t *queue);	/* borrows from both */
json_t		*row_json(const struct row *row);
json_t		*row_add_held(json_t *object, const struct row *row);	/* returns the object */

/* False if a count over AMQP would be refused, or would postpone the expiry of this queue of the API. */
bool		 row_is_countable(const json_t *queue);

#endif
