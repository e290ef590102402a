/* SPDX-License-Identifier: MIT */
/*
 * depth - how many requests a resident handler may have in flight
 *
 * A request that a handler has read cannot be taken back, so the handler is sent only about as many as it answered in
 * the last few milliseconds.  The limit is one at its start, after it was idle, and for a while after a slow job.
 */
#ifndef DEPTH_H
#define DEPTH_H

#include <stddef.h>
#include <stdint.h>

enum { DEPTH_MAX = 256, DEPTH_SLOW_MS = 100 };

/* The recent answer rate of one handler.  A zeroed struct is that of a new handler. */
struct depth {
	size_t	 answers, previous;	/* answers in the current 10 ms interval, and in the one before */
	int64_t	 interval;		/* the current interval, as the time divided by 10 ms */
	int64_t	 single_until;
};

void	depth_answered(struct depth *depth, int64_t took_ms, int64_t now);
size_t	depth_limit(const struct depth *depth, int64_t now);

#endif
