/* SPDX-License-Identifier: MIT */
/*
 * hold - gives a user at a terminal time to interrupt a --discard whose filter or judge seems to spare nothing
 *
 * The first acks are held back until a message is spared, enough are selected, or two seconds have passed.  If none was
 * spared, the move warns and pauses before it sends them.  Only a signal changes the outcome.
 */
#ifndef MOVE_HOLD_H
#define MOVE_HOLD_H

#include <stdint.h>

struct mover;

struct hold {
	enum { HOLD_OFF, HOLD_SAMPLING, HOLD_WAITING } state;	/* acks are sent only in HOLD_OFF */
	int64_t		 deadline;	/* when the state ends; -1: no time is set */
};

void	hold_start(struct mover *m);
void	hold_update(struct mover *m);	/* call after each selection, and in each loop iteration */
void	hold_cancel(struct mover *m);	/* call on a signal: the unacknowledged messages will be requeued */

#endif
