/* SPDX-License-Identifier: MIT */
/*
 * provision - declares the dead-letter queue and the retry queues of a work queue, on a connection of its own
 *
 * It serves worker --setup, and a worker that lacks these queues.  Their type follows that of an existing dead-letter
 * queue.  It never blocks: the caller polls `mq' until provision_run() returns true.
 */
#ifndef PROVISION_H
#define PROVISION_H

#include "worker/retry/policy.h"

struct provision {
	struct rmq	*mq;		/* the connection that declares; NULL before the start and after the end */
	const struct rmq_config *config;
	const char	*queue;
	/* The current step.  Each uses a new connection. */
	enum { PROVISION_PERMISSION, PROVISION_DEAD, PROVISION_RETRY } step;
	bool		 for_own_use;
	char		 missing[POLICY_NAME];
	bool		 classic;	/* the queues are classic queues, not quorum queues */
	/* The broker's quorum queues ignore a TTL, so they would never return a retry. */
	bool		 old_broker;
	bool		 quorum_dead;	/* despite old_broker, an earlier release made QUEUE.dead a quorum queue */
	bool		 drops_head;	/* an earlier release declared QUEUE.dead, without x-overflow */
	struct rmq_error error;		/* the result once finished; its status is RMQ_OK if all queues exist */
};

/* Opens a session that gives up after 10 s or a longer --connect-timeout, because jobs wait for it. */
struct rmq *provision_connect(const struct rmq_config *config);
/* Adds to `table' the arguments that worker --setup gives to a work queue. */
void	provision_work_arguments(struct rmq_table *table, const char *queue, const char *type);
bool	provision_names_fit(const char *queue);
/*
 * `broker' is a session that has connected, and so knows the broker's version.  `missing' names a queue that a worker
 * lacks, or is NULL for --setup.  A worker declares nothing unless it may publish copies, and accepts an existing
 * dead-letter queue with any arguments.  Only --setup creates the queue of --dead-letter.
 */
void	provision_start(struct provision *p, const struct rmq_config *config, const char *queue,
	    const struct rmq *broker, const char *missing);
bool	provision_run(struct provision *p);	/* returns true when finished */

#endif
