/* SPDX-License-Identifier: MIT */
/* sorted - a set of tasks ordered by a rank, then by arrival.  A task is in at most one set. */
#ifndef SORTED_H
#define SORTED_H

#include "worker/job/tasks.h"

RB_HEAD(sorted, task);	/* a zeroed struct is an empty set */

void		 sorted_insert(struct sorted *set, struct task *t, int64_t rank);
void		 sorted_remove(struct sorted *set, struct task *t);
struct task	*sorted_first(const struct sorted *set);	/* NULL if the set is empty */
struct task	*sorted_next(struct task *t);			/* NULL after the last task */

#endif
