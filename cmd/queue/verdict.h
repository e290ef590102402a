/* SPDX-License-Identifier: MIT */
/*
 * verdict - compares measured queues with limits, and prints the result as a monitoring plugin does
 * https://www.monitoring-plugins.org/doc/guidelines.html
 */
#ifndef VERDICT_H
#define VERDICT_H

#include <stddef.h>
#include <stdint.h>

enum verdict_metric { VERDICT_READY, VERDICT_CONSUMERS, VERDICT_UNACKED, VERDICT_AGE_MS, VERDICT_METRICS };

struct verdict_queue {
	const char	*name;
	bool		 missing;
	bool		 denied, asked_api;	/* the broker refused a count over AMQP; the management API was asked */
	int64_t		 values[VERDICT_METRICS];	/* the measured values; negative if unknown */
	int64_t		 held, delayed, dead_letters;	/* messages neither ready nor unacked, and their two kinds */
	char		 reason[512];			/* why a value is unknown, or "" */
};

/* A metric's limits: minima for consumers, else maxima; negative if unset.  A warning limit needs a critical one. */
struct threshold {
	int64_t	warning, critical;
};

struct verdict {
	struct threshold limits[VERDICT_METRICS];
	struct verdict_queue *queues;
	size_t		 count;
	size_t		 not_live;	/* queues that are judged by a sample, as their live count was not obtained */
	const char	*failure;	/* what ended the measuring early, or NULL */
	bool		 json;
};

/* Prints one line.  Returns 0, 1 (warning), 2 (critical) or 3 (unknown). */
int	verdict_print(const struct verdict *verdict);

#endif
