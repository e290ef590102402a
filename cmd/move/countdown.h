/* SPDX-License-Identifier: MIT */
/*
 * countdown - gives a user at a terminal time to interrupt a --discard whose filter or judge seems to spare nothing
 *
 * The first acks are delayed until a message is spared, enough are selected, or two seconds have passed.  If none was
 * spared, the move warns and waits before it sends them.  Only a signal changes the outcome.
 *
 * Without a terminal, the move could have ended before the messages that arrive during the delay.  So the source is
 * counted at the end of the delay, and --until-done does not take those messages for left out.
 */
#ifndef MOVE_COUNTDOWN_H
#define MOVE_COUNTDOWN_H

#include <rmq.h>

struct mover;

enum countdown_state {
	COUNTDOWN_OFF,		/* the only state in which acks are sent */
	COUNTDOWN_SAMPLING,
	COUNTDOWN_WAITING,
	COUNTDOWN_RECOUNTING	/* the delay is over, and the count of the source is awaited */
};

struct countdown {
	enum countdown_state state;
	int64_t		 deadline;	/* when the state ends; -1: no time is set */
	uint64_t	 arrivals;	/* messages that arrived between the scan's start and the delay's end */
};

void	countdown_start(struct mover *m);
void	countdown_update(struct mover *m);	/* call after each selection, and in each loop iteration */
void	countdown_answered(struct mover *m, const struct rmq_event *count);	/* call for each count of the source */
void	countdown_lost(struct mover *m);	/* call when the source's channel is lost */
void	countdown_cancel(struct mover *m);	/* call on a signal: the unacknowledged messages will be requeued */

#endif
