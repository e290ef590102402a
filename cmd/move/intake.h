/* SPDX-License-Identifier: MIT */
/*
 * intake - from a delivery to the decision to move it
 *
 * Filters apply on arrival.  A selected delivery then waits in a backlog for --rate and for room at the target, and
 * passes through --judge and --transform.  The source is read meanwhile: when the broker takes its deliveries back,
 * the notice comes behind them, and none of them may be published any more.
 */
#ifndef MOVE_INTAKE_H
#define MOVE_INTAKE_H

#include "move/mover.h"

void	intake_open(struct mover *m);
bool	intake_has_room(const struct mover *m);		/* whether more deliveries may be read from the source */
/* Takes a delivery.  Returns false if it was published after the move's scan began, and the scan is complete. */
bool	intake_add(struct mover *m, const struct rmq_delivery *d);
/* Moves the deliveries that are due; after a stop, keeps the rest for requeueing. */
void	intake_run(struct mover *m);
bool	intake_is_empty(const struct mover *m);
/* Adds the descriptors of --judge and --transform, and returns the poll's deadline, or -1. */
int64_t	intake_prepare(struct mover *m, struct sink_poll *poll);
void	intake_cancel(struct mover *m);	/* kills running commands; all waiting deliveries will be requeued */
void	intake_close(struct mover *m);

#endif
