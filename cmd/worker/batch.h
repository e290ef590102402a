/* SPDX-License-Identifier: MIT */
/*
 * batch - several messages are the input of one command
 *
 * They come from one queue, as bodies that end with a newline or a NUL, or as lines of envelopes.
 * The first of them has the command; the others are TASK_JOINED and are chained to it.  What the command's status says
 * is done with each of them, but if it failed each is tried alone, and so is what failed before.
 */
#ifndef BATCH_H
#define BATCH_H

#include "worker/job/tasks.h"

struct worker;

struct task	*batch_next(const struct worker *);	/* the first of those whose command may start; NULL: none */
int64_t		 batch_time(const struct worker *);	/* when there is one if nothing more comes, -1: never */
void		 batch_run(struct worker *, struct task *first);

#endif
