/* SPDX-License-Identifier: MIT */
/* See window.h. */
#include <sys/param.h>

#include "session/window.h"

enum { LEAST_BYTES_PER_MS = 8, MAX_LATENCY_MS = 4000, RECOVERY_MS = 15000 };

void
window_init(struct window *w)
{
	*w = (struct window){ .limit = WINDOW_INITIAL_BYTES };
}

void
window_written(struct window *w, size_t bytes, int64_t now)
{
	w->in_flight += bytes;
	if (w->sample_size == 0) {
		w->sample_start = now;
		w->from_idle = w->in_flight == bytes;
		w->sample_confirmed = 0;
	}
	if (w->sample_confirmed == 0)
		w->sample_size = w->in_flight;
}

void
window_confirmed(struct window *w, size_t messages, size_t bytes, int64_t now)
{
	uint64_t elapsed_ms = (uint64_t)MAX(now - w->sample_start, 1), by_rate, ceiling;
	uint64_t transfer_ms = bytes / MAX(messages, 1) / LEAST_BYTES_PER_MS;

	w->in_flight -= bytes;
	w->confirmed += bytes;
	if (w->sample_size == 0)
		return;
	if (elapsed_ms < MAX_LATENCY_MS)
		transfer_ms = MIN(transfer_ms, elapsed_ms / 2);
	if (w->from_idle && w->sample_confirmed == 0)
		w->latency_ms = MIN(elapsed_ms - MIN(transfer_ms, elapsed_ms), MAX_LATENCY_MS);
	w->sample_confirmed += bytes;
	by_rate = w->sample_confirmed * (WINDOW_TARGET_MS + w->latency_ms) / elapsed_ms;
	ceiling = now < w->recovered_at ? w->confirmed / 4 : WINDOW_GAIN * w->sample_confirmed;
	if (elapsed_ms >= WINDOW_TARGET_MS + w->latency_ms)
		w->limit = MAX(by_rate, WINDOW_INITIAL_BYTES);
	else if (w->sample_confirmed >= w->sample_size)
		w->limit = MAX(w->limit, MIN(by_rate, ceiling));
	if (w->sample_confirmed >= w->sample_size)
		w->sample_size = 0;
}

/* Each loss without a confirm halves the limit, so that even a very short-lived connection confirms something. */
void
window_restart(struct window *w, bool ignored, int64_t now)
{
	bool lost = w->in_flight > 0 && !ignored;
	uint64_t limit = lost ? (w->limit + 1) / 2 : w->limit;

	*w = (struct window){ .limit = w->confirmed > 0 ? WINDOW_INITIAL_BYTES : limit,
	    .recovered_at = lost ? now + RECOVERY_MS : w->recovered_at };
}
