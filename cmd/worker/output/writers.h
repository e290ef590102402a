/* SPDX-License-Identifier: MIT */
/*
 * writers - decides how long the worker waits for processes that keep a resident handler's output open after its exit
 *
 * Such a process may be a `tee' that is about to write, or a daemon that never writes.  The two look the same, so the
 * wait has a limit.  It lasts longer while the output is empty or growing.
 */
#ifndef WORKER_WRITERS_H
#define WORKER_WRITERS_H

#include <stdint.h>

struct writers {
	int64_t	 exited_at;
	int64_t	 changed_at, size;	/* the last size that was seen, and since when */
	int64_t	 deadline;
	int64_t	 check_at;		/* when to look at the output next */
};

void	writers_begin(struct writers *writers, int64_t size, int64_t now);
/* Call at `check_at' if a writer is left.  Returns false to give up, and otherwise sets the next `check_at'. */
bool	writers_keep_waiting(struct writers *writers, int64_t size, int64_t now);
/* Shortens the wait, so that half of the time is left for the reader. */
void	writers_stop(struct writers *writers, int64_t grace_left_ms, int64_t now);

#endif
