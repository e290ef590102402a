/* SPDX-License-Identifier: MIT */
/*
 * writers - decides how long a job waits for processes that still have its output open after its command has exited
 *
 * Such a process may be a `tee' that is about to write the result, or a daemon that never writes.  The two look the
 * same, so the wait has a limit.  A caller or a reader awaits a reply or a collected output, which get a second.  A
 * forwarded output gets longer while it is empty or growing, since nobody would notice that it is missing.
 */
#ifndef WORKER_WRITERS_H
#define WORKER_WRITERS_H

#include <stdint.h>

struct writers {
	int64_t	 exited_at, size_at_exit;
	int64_t	 changed_at, size;	/* the last size that was seen, and since when */
	int64_t	 deadline;
	int64_t	 check_at;		/* when to look at the file next */
};

void	writers_begin(struct writers *writers, bool forwards, int64_t size, int64_t now);
/* Call at `check_at' if a writer is left.  Returns false to give up, and otherwise sets the next `check_at'. */
bool	writers_keep_waiting(struct writers *writers, int64_t size, int64_t now);
/* Shortens the wait, so that the job can still be settled before a stop terminates it.  May be repeated. */
void	writers_stop(struct writers *writers, int64_t grace_left_ms, int64_t now);

#endif
