/* SPDX-License-Identifier: MIT */
/*
 * crashes - moves a job that keeps killing its worker to QUEUE.dead, before its quorum queue drops it
 *
 * Each crash counts against the delivery limit of every message that the worker holds, so the count alone does not tell
 * which one is to blame.  At the delivery before the last, the messages therefore run one at a time.  Those ahead of
 * the bad one finish, which leaves it first at the last delivery.  It goes to QUEUE.dead without running.  The messages
 * right behind it have only waited, and are replaced with copies, whose count starts again.
 *
 * If the queue is known to have a dead-letter exchange, the first message runs instead, and that exchange gets it after
 * the crash.  All of this needs a worker that counts attempts.
 */
#ifndef WORKER_CRASHES_H
#define WORKER_CRASHES_H

#include "worker/worker.h"

/* Call for each delivery, in order.  A task with any other result than CRASH_NONE must wait in the schedule. */
enum task_crash crashes_classify(struct worker *w, struct worker_queue *q, const struct rmq_delivery *d);
void	crashes_run(struct worker *w);	/* call in each loop iteration, before jobs start */
/* True while a message at its last delivery is not safe yet.  Any job could be the next to kill the worker. */
bool	crashes_hold_jobs(const struct worker *w);

#endif
