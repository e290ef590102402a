/* SPDX-License-Identifier: MIT */
/*
 * compose - builds the copy of a failed message
 *
 * The body and the properties are the message's own, except:
 *
 *	x-attempt			how often its command was run, apart from the runs of x-later
 *	x-later				how often its job asked for a later retry
 *	x-paused-at			when the circuit breaker opened, if it is left to another worker
 *	x-first-failed-at, x-last-failed-at
 *	x-last-exit or x-last-signal	how the command ended
 *	x-last-error			an exceeded time limit or a cut output; the end of its standard error
 *	x-dead-reason			attempts, exit, timeout or delivery_limit; only in QUEUE.dead
 *	x-origin-user-id, x-origin-expiration
 *					the original's properties that the copy must not have
 *	x-origin-exchange, ...		see message/origin.h
 *
 * Headers that brokers add are left out, the delivery mode is persistent, and a message without an id gets one.
 */
#ifndef COMPOSE_H
#define COMPOSE_H

#include "worker/job/tasks.h"

/* Publishes the copy to queue `target' through c->outbox, which must be ready.  `from' delivered the original. */
bool	compose_copy(const struct retry_copies *c, struct rmq *from, struct task *t, const char *target,
	    struct rmq_error *e);
/* Removes the headers that a copy has gained, for a message that is no longer that job. */
void	compose_remove_headers(struct rmq_table *headers);

#endif
