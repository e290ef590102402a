/* SPDX-License-Identifier: MIT */
/* See gets.h. */
#include <sys/param.h>

#include "consumer/gets.h"

enum {
	BROKER_LIMIT = 32 << 20,
	WINDOW_BYTES = BROKER_LIMIT / 4, WINDOW_REPLIES = 2048,
	SAMPLE = 1024,		/* the totals for the mean size are halved at this many messages */
	MARGIN = 1024		/* messages for which the caution outlasts its cause */
};

void
gets_sent(struct gets *g)
{
	g->pending++;
	g->most_pending = MAX(g->most_pending, g->pending);
}

void
gets_answered(struct gets *g)
{
	g->pending--;
}

void
gets_delivered(struct gets *g, uint64_t size)
{
	g->received++;
	g->last = size;
	g->largest = MAX(g->largest, size);
	g->bytes += size;
	if (++g->messages == SAMPLE) {
		g->bytes /= 2;
		g->messages /= 2;
	}
	if (g->cautious_for > 0)
		g->cautious_for = size >= g->culprit ? MAX(g->cautious_for, MARGIN) : g->cautious_for - 1;
}

void
gets_exceeded(struct gets *g)
{
	g->closes++;
	g->culprit = BROKER_LIMIT / MAX(g->most_pending, 1);
	g->cautious_for = g->closes > 1 ? UINT64_MAX : g->received + g->pending + MARGIN;
}

void
gets_reset(struct gets *g)
{
	g->pending = g->most_pending = 0;
	g->received = 0;
}

unsigned
gets_window(const struct gets *g)
{
	bool cautious = g->cautious_for > 0;
	uint64_t expected;

	if (g->messages == 0 || (cautious && g->largest < g->culprit))
		return 1;
	expected = cautious ? g->largest : MAX(g->last, g->bytes / g->messages);
	return (unsigned)MIN(WINDOW_REPLIES, 1 + WINDOW_BYTES / (expected + 1));
}
