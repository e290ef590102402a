/* SPDX-License-Identifier: MIT */
/* held - finds the tasks that should no longer wait in the worker, and reports each to failure.h */
#ifndef HELD_H
#define HELD_H

#include "worker/outcome/outcome.h"

/* Call for each delivery.  Sets t->failed_at and t->excuses if the message is known to have failed before. */
void	held_recall(struct outcomes *o, struct task *t, const struct rmq_delivery *d);
/* Call for each waiting task after breaker_review_due().  Returns true if the task was left to an idle consumer. */
bool	held_review(struct outcomes *o, struct task *t, bool peer_idle, int64_t now);
void	held_evict(struct outcomes *o);		/* sends away the retries for which no job slot will be free */
/* Returns when the waiting retries are overdue, if there are more than `load' of them; -1: never. */
int64_t	held_overdue_at(const struct outcomes *o, size_t load);
void	held_shed(struct outcomes *o);	/* requeues what a paused or unhealthy worker has taken beyond --count */
/*
 * Call in each loop iteration while stopping.  `give_up' ends the wait for the health check, and for copies that are
 * not published yet.
 */
void	held_stop(struct outcomes *o, bool give_up, int64_t now);
void	held_abandon(struct outcomes *o);	/* requeues every task whose job has ended */

#endif
