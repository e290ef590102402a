/* SPDX-License-Identifier: MIT */
/*
 * countdown - gives a user at a terminal time to interrupt a --discard whose filter or judge seems to spare nothing
 *
 * The first acks are delayed until a message is spared, enough are selected, or two seconds have passed.  If none was
 * spared, the move warns and waits before it sends them.  Only a signal changes the outcome.
 */
#ifndef MOVE_COUNTDOWN_H
#define MOVE_COUNTDOWN_H

#include <stdint.h>

struct mover;

struct countdown {
	/* Acks are sent only in COUNTDOWN_OFF. */
	enum { COUNTDOWN_OFF, COUNTDOWN_SAMPLING, COUNTDOWN_WAITING } state;
	int64_t		 deadline;	/* when the state ends; -1: no time is set */
};

void	countdown_start(struct mover *m);
void	countdown_update(struct mover *m);	/* call after each selection, and in each loop iteration */
void	countdown_cancel(struct mover *m);	/* call on a signal: the unacknowledged messages will be requeued */

#endif
