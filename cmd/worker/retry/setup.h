/* SPDX-License-Identifier: MIT */
/*
 * setup - declares the queues that the policy for failed messages needs
 *
 *	QUEUE		if it is missing: what the broker gives up goes to QUEUE.dead
 *	QUEUE.retry.*	one for each delay, from where messages go back to QUEUE;
 *			none with --retry-type=native, where QUEUE does it
 *	QUEUE.delay.*	instead of these with --retry-type=classic, if QUEUE.dead is classic, or before 3.10
 *	QUEUE.dead	or, if it is missing, the queue of --dead-letter
 *
 * The dead-letter exchange of QUEUE never leads to a retry queue: a message
 * that went in such a circle without a rejection would be dropped by the
 * broker.  https://www.rabbitmq.com/docs/dlx
 */
#ifndef SETUP_H
#define SETUP_H

#include "tap/tap.h"

/* Also binds the queue, unless `tap' is NULL.  Reports errors, and returns the exit status. */
int	setup(const struct rmq_config *config, const char *queue, const struct tap *tap);

#endif
