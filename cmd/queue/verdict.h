/* SPDX-License-Identifier: MIT */
/*
 * verdict - compares measured queues with limits, and prints the result as a monitoring plugin does
 * https://www.monitoring-plugins.org/doc/guidelines.html
 */
#ifndef VERDICT_H
#define VERDICT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum verdict_metric { VERDICT_READY, VERDICT_CONSUMERS, VERDICT_UNACKED, VERDICT_AGE_MS, VERDICT_METRICS };

struct verdict_queue {
	const char	*name;
	bool		 missing;
	bool		 denied, asked_api;		/* denied: the count over AMQP */
	int64_t		 values[VERDICT_METRICS];	/* negative: unknown */
	int64_t		 held, delayed, dead_letters;	/* see statistics_held() */
	char		 reason[512];			/* why something is unknown */
};

/* Minima for consumers, else maxima; negative: none.  There is no warning without a critical one. */
struct threshold {
	int64_t	warning, critical;
};

struct verdict {
	struct threshold limits[VERDICT_METRICS];
	struct verdict_queue *queues;
	size_t		 count;
	const char	*failure;	/* what ended the measuring early, or NULL */
	bool		 json;
};

/* Prints one line.  Returns 0, 1 (warning), 2 (critical) or 3 (unknown). */
int	verdict_print(const struct verdict *verdict);

#endif
