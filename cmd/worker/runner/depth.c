/* SPDX-License-Identifier: MIT */
/* See worker/runner/depth.h. */
#include "worker/runner/depth.h"

enum { INTERVAL_MS = 10, SINGLE_MS = 1000 };

static void
advance(struct depth *depth, int64_t now)
{
	int64_t interval = now / INTERVAL_MS;

	if (interval <= depth->interval)
		return;
	depth->previous = interval == depth->interval + 1 ? depth->answers : 0;
	depth->answers = 0;
	depth->interval = interval;
}

/* A slow first answer is ignored, because its time includes the handler's start. */
void
depth_answered(struct depth *depth, int64_t took_ms, int64_t now)
{
	if (took_ms >= DEPTH_SLOW_MS && depth->interval != 0)
		depth->single_until = now + SINGLE_MS;
	advance(depth, now);
	depth->answers++;
}

size_t
depth_limit(const struct depth *depth, int64_t now)
{
	struct depth current = *depth;
	size_t n;

	advance(&current, now);
	n = current.answers > current.previous ? current.answers : current.previous;
	if (n == 0 || now < depth->single_until)
		return 1;
	return n < DEPTH_MAX ? n : DEPTH_MAX;
}
