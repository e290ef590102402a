/* SPDX-License-Identifier: MIT */
/*
 * suspend - a paused worker
 *
 * It cancels its consumers, unless that might delete a queue.  In that case it stays subscribed and requeues each
 * delivery after a moment, so that other workers get it and the broker's consumer timeout is not reached.
 * With --order-by it stays subscribed and keeps its messages.
 */
#ifndef SUSPEND_H
#define SUSPEND_H

#include <sys/queue.h>

#include <rmq.h>

struct worker;

struct suspend {
	STAILQ_HEAD(, suspend_held) held;
	int64_t		 requeue_at;	/* 0: not paused with active consumers */
	bool		 cancelled;
};

void	suspend_toggle(struct worker *w);
void	suspend_decline(struct worker *w, const struct rmq_delivery *d);	/* requeues it, now or later */
void	suspend_run(struct worker *w, int64_t now);	/* at every turn */
int64_t	suspend_deadline(const struct suspend *s);	/* -1: none */

#endif
