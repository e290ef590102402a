/* SPDX-License-Identifier: MIT */
/*
 * batch - several messages are the input of one command
 *
 * They come from one queue, as bodies that end with a newline or a NUL, or as lines of envelopes.
 * The first of them has the command; the others are TASK_JOINED and are chained to it.  What the command's status says
 * is done with each of them, but if it failed each is tried alone, and so is what failed before.
 *
 * An incomplete batch waits for more messages, unless none will come: --count is reached, or --until-empty has found
 * the queues empty.  A time that the user has given overrides the latter.
 */
#ifndef BATCH_H
#define BATCH_H

#include "settle/empty.h"
#include "worker/job/tasks.h"

struct worker;

/* Whether the queues have nothing to add to an incomplete batch.  Written only by batch.c. */
struct batch_supply {
	struct empty	 counts;
	bool		 exhausted;
};

struct task	*batch_next(const struct worker *);	/* the first of those whose command may start; NULL: none */
int64_t		 batch_time(const struct worker *);	/* when to start one or to count; -1: never */
void		 batch_run(struct worker *, struct task *first);

void		 batch_delivered(struct worker *w);	/* call for each delivery */
void		 batch_count_queues(struct worker *w, int64_t now);
void		 batch_answered(struct worker *w, const struct rmq_event *e);	/* call for each RMQ_ANSWERED */

#endif
