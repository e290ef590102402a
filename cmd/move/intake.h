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
bool	intake_has_room(const struct mover *m);		/* the source may be read */
bool	intake_add(struct mover *m, const struct rmq_delivery *d);	/* false: it is beyond the scan's end */
void	intake_run(struct mover *m);			/* moves what is due; once stopping, holds all the rest */
bool	intake_is_empty(const struct mover *m);
int64_t	intake_prepare(const struct mover *m, struct pollfd *fd);	/* before poll(); the deadline, or -1 */
void	intake_cancel(struct mover *m);			/* kills a running command and holds all that waits */
void	intake_close(struct mover *m);

#endif
