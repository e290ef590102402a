/* SPDX-License-Identifier: MIT */
/*
 * replay - messages go out at the distances in time at which they were received, or a part of these
 *
 * Distances count from one message that went, so that nothing adds up.  Who is late by more than a second counts anew
 * from there: what was held up is not followed by a flood.
 */
#ifndef REPLAY_H
#define REPLAY_H

#include <stdint.h>

struct replay {
	int64_t	 pace;		/* in thousandths: how many times as fast; 0: all go as they can */
	int64_t	 from, at;	/* the time of that message, 0: none went, and rmq_now() when it did */
	int64_t	 newest;	/* the time of the one that went last, but for those that were a little older */
	int64_t	 due;		/* rmq_now() for the one that has to wait, -1: none has */
};

void	replay_start(struct replay *, int64_t pace);
/* May the next message go now?  received_at: in ms; 0: it has no time, and follows the one before it. */
bool	replay_ready(struct replay *, int64_t received_at);
int64_t	replay_time(const struct replay *);	/* when the one that had to wait may, -1: none has */

#endif
