/* SPDX-License-Identifier: MIT */
/* held - finds the tasks that should no longer wait in the worker, and reports each to failure.h */
#ifndef HELD_H
#define HELD_H

#include "worker/outcome/outcome.h"

/* For each delivery: sets t->failed_at and t->excuses if its message is known to have failed. */
void	held_recall(struct outcomes *o, struct task *t, const struct rmq_delivery *d);
/* For each waiting task when the breaker's review is due.  Returns true if it was offered to an idle peer. */
bool	held_review(struct outcomes *o, struct task *t, bool peer_idle, int64_t now);
void	held_evict(struct outcomes *o);		/* the retries, for which no slot will be free */
int64_t	held_overdue_at(const struct outcomes *o, size_t load);	/* of more than `load' retries; -1: never */
void	held_shed(struct outcomes *o);		/* those that a suspended worker has taken beyond --count */
/* At each turn of a stop.  `give_up': on the health check, and on copies that are not published yet. */
void	held_stop(struct outcomes *o, bool give_up, int64_t now);
void	held_abandon(struct outcomes *o);	/* requeues every task whose job has ended */

#endif
