/* SPDX-License-Identifier: MIT */
/* trend - the recent depths of a queue, as a sparkline and as the time until it is empty */
#ifndef TREND_H
#define TREND_H

#include <stddef.h>
#include <stdint.h>

enum { TREND_SAMPLES = 12, TREND_TEXT_SIZE = 3 * TREND_SAMPLES + 1 };

/* A queue's most recent depths.  Zero it before use. */
struct trend {
	struct trend_sample {
		int64_t	 time_ms;
		double	 depth;
	}	 samples[TREND_SAMPLES];	/* oldest first */
	size_t	 count;
};

/* A negative (unknown) depth clears the trend. */
void	trend_add(struct trend *t, int64_t time_ms, double depth);
void	trend_sparkline(const struct trend *t, bool utf8, char text[TREND_TEXT_SIZE]);
/* Writes the time until the queue is empty, such as "3m20s"; or "empty", "steady", "growing" or "?". */
void	trend_forecast(const struct trend *t, char text[TREND_TEXT_SIZE]);

#endif
