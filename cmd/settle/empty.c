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

/* That may take long: then it is said, once. */
static bool
wait_for_leader(int64_t last)
{
	static bool told;

	if (!told && rmq_now() - last >= EMPTY_STALL) {
		tool_warn("a queue does not say what is left in it: it may have no leader");
		told = true;
	}
	return false;
}

bool
empty_says(const struct rmq_event *ev, enum empty_voice *voice, int64_t last)
{
	if (ev->code == 0 && ev->consumers > 0)
		*voice = EMPTY_COUNTS;
	else if (ev->code == 0 && *voice == EMPTY_COUNTS)
		return wait_for_leader(last);
	else if (ev->code == 0)
		*voice = EMPTY_SILENT;		/* we are one: it does not count as a queue does */
	if (ev->code != 0 || *voice == EMPTY_SILENT)
		return rmq_now() - last >= QUIET_MS;
	return ev->messages == 0;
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
