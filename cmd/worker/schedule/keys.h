/* SPDX-License-Identifier: MIT */
/* keys - for each --order-by key and each --once id, the tasks that have it, in the order of their arrival */
#ifndef KEYS_H
#define KEYS_H

#include "worker/job/tasks.h"

/* All zero is an empty index. */
struct keys {
	void	*trees[TASK_KEYS];	/* see tsearch(3) */
};

/* `name' is NULL if the task has no key of this kind.  False: no memory. */
bool		 keys_add(struct keys *keys, struct task *t, enum task_key kind, const char *name);
/* Returns the task that has become the oldest with that key, or NULL. */
struct task	*keys_remove(struct keys *keys, struct task *t, enum task_key kind);
bool		 keys_block(const struct task *t);	/* an older task has one of its keys */
size_t		 keys_followers(const struct task *t);	/* that wait for its --order-by key, if it is the oldest */

#endif
