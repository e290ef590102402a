/* SPDX-License-Identifier: MIT */
/* row - what is known of one queue at one moment */
#ifndef ROW_H
#define ROW_H

#include <jansson.h>
#include <stddef.h>

enum row_metric { ROW_READY, ROW_UNACKED, ROW_CONSUMERS, ROW_RATE_IN, ROW_RATE_OUT, ROW_METRICS };
#define ROW_UNKNOWN (-1.0)

struct row {
	const char	*name, *type;
	double		 metrics[ROW_METRICS];	/* indexed by enum row_metric; negative if unknown */
	double		 held;	/* messages that are neither ready nor unacked: the sum of the next two */
	double		 delayed, dead_letters;	/* messages that await a delayed retry, or their dead-letter target */
};

double		 row_number(const json_t *object, const char *name);	/* a JSON member's value, or ROW_UNKNOWN */
double		 row_rate(const json_t *queue, const char *name);	/* the rate of a counter in "message_stats" */
json_t		*row_count_json(double count);	/* JSON null if the count is negative (unknown) */
json_t		*row_rate_json(double rate);
struct row	 row_from_api(const char *name, const json_t *queue);	/* the row points into the arguments */
json_t		*row_json(const struct row *row);
/* Adds the members "held", "messages_delayed" and "messages_dlx" to the object, and returns it. */
json_t		*row_add_held(json_t *object, const struct row *row);

/* Whether a queue that the API lists may be counted over AMQP: not if that would fail, or postpone its expiry. */
bool		 row_is_countable(const json_t *queue);

#endif
