/* SPDX-License-Identifier: MIT */
/* row - what is known of one queue at one moment */
#ifndef ROW_H
#define ROW_H

#include <stddef.h>

enum row_metric { ROW_READY, ROW_UNACKED, ROW_CONSUMERS, ROW_RATE_IN, ROW_RATE_OUT, ROW_METRICS };
#define ROW_UNKNOWN (-1.0)

struct row {
	const char	*name, *type;
	double		 metrics[ROW_METRICS];	/* negative: unknown */
};

#endif
