/* SPDX-License-Identifier: MIT */
/* keys - for each --order-by key and each --once id, the tasks that have it, in the order of their arrival */
#ifndef KEYS_H
#define KEYS_H

#include "worker/job/tasks.h"

/* A zeroed struct is an empty index. */
struct keys {
	void	*trees[TASK_KEYS];	/* a tsearch(3) tree for each kind of key */
};

/*
 * Files the task under key `name', which is NULL if it has no key of this kind.  Returns false if there is no memory.
 */
bool		 keys_add(struct keys *keys, struct task *t, enum task_key kind, const char *name);
/* Removes the task from its key.  Returns the task that has thereby become the oldest with that key, or NULL. */
struct task	*keys_remove(struct keys *keys, struct task *t, enum task_key kind);
bool		 keys_block(const struct task *t);	/* true if an older task has one of this task's keys */
/* Returns how many tasks wait for this one's --order-by key; 0 unless it is the oldest with that key. */
size_t		 keys_followers(const struct task *t);

#endif
