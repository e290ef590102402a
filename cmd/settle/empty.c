/* SPDX-License-Identifier: MIT */
/* See empty.h. */
#include "settle/empty.h"
#include "tool/tool.h"

enum {
	PAUSE_MS = 20,		/* without a message, before the broker is asked */
	AGAIN_MS = 100,		/* after a round that found something */
	QUIET_MS = 500		/* what sent nothing for so long is at its end */
};

int64_t
empty_time(const struct empty *e, int64_t last)
{
	int64_t quiet = last + PAUSE_MS;

	if (e->waiting > 0)
		return -1;
	return e->ask_at > quiet ? e->ask_at : quiet;
}

void
empty_asked(struct empty *e, size_t queues)
{
	e->waiting = queues;
	e->found = false;
}

void
empty_found(struct empty *e)
{
	e->found = true;
	e->rounds = 0;
}

void
empty_gave_back(struct empty *e)
{
	empty_found(e);
	e->ask_at = rmq_now() + AGAIN_MS;
}

bool
empty_says(const struct rmq_event *ev, const char *queue, int64_t last)
{
	static bool warned;

	if (ev->count == RMQ_COUNT_EXACT)
		return ev->messages == 0;
	if (ev->count != RMQ_COUNT_UNKNOWN)
		return rmq_now() - last >= QUIET_MS;
	if (!warned && rmq_now() - last >= EMPTY_STALL) {
		tool_warn("cannot tell whether queue '%s' is empty: %.*s; waiting", queue, RMQ_TEXT(ev->text));
		warned = true;
	}
	return false;
}

bool
empty_answered(struct empty *e, bool nothing)
{
	if (e->waiting == 0)
		return false;
	if (!nothing)
		empty_found(e);
	if (--e->waiting > 0)
		return false;
	e->rounds = e->found ? 0 : e->rounds + 1;
	if (e->found)
		e->ask_at = rmq_now() + AGAIN_MS;
	return e->rounds >= 2;
}
