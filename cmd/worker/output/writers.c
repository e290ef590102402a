/* SPDX-License-Identifier: MIT */
/* See writers.h. */
#include <sys/param.h>

#include "worker/output/writers.h"

enum {
	WAIT_MS = 10 * 1000,
	STOP_WAIT_MS = 5000,	/* `docker stop' kills after ten seconds */
	QUIET_MS = 1000,	/* an output that has not changed for so long counts as complete, unless it is empty */
	MAX_INTERVAL_MS = 50
};

/* Most writers end within milliseconds, so the interval starts at one, and grows with the time that has passed. */
static void
schedule_check(struct writers *w, int64_t now)
{
	int64_t interval_ms = MIN(1 + (now - w->exited_at) / 8, MAX_INTERVAL_MS);

	w->check_at = MIN(now + interval_ms, w->deadline);
}

void
writers_begin(struct writers *w, int64_t size, int64_t now)
{
	*w = (struct writers){ .exited_at = now, .changed_at = now, .size = size };
	w->deadline = now + WAIT_MS;
	schedule_check(w, now);
}

bool
writers_keep_waiting(struct writers *w, int64_t size, int64_t now)
{
	if (size != w->size) {
		w->size = size;
		w->changed_at = now;
	}
	if (now >= w->deadline)
		return false;
	if (size > 0 && now - w->changed_at >= QUIET_MS)
		return false;
	schedule_check(w, now);
	return true;
}

void
writers_stop(struct writers *w, int64_t grace_left_ms, int64_t now)
{
	int64_t wait_ms = MIN(grace_left_ms / 2, STOP_WAIT_MS);

	w->deadline = MIN(w->deadline, now + wait_ms);
	w->check_at = MIN(w->check_at, w->deadline);
}
