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
	struct rmq	*mq;		/* NULL: not begun, or finished */
	const struct rmq_config *config;
	const char	*queue;
	enum { PROVISION_PERMISSION, PROVISION_DEAD, PROVISION_RETRY } step;	/* each in a new session */
	bool		 for_own_use;
	char		 missing[POLICY_NAME];
	bool		 classic;	/* the type of the queues */
	bool		 old_broker;	/* its quorum queues never return a retry */
	bool		 quorum_dead;	/* there, an earlier release's dead-letter queue beside classic retry queues */
	bool		 drops_head;	/* the dead-letter queue is of an earlier release: no x-overflow */
	struct rmq_error error;		/* once finished; RMQ_OK: all queues exist */
};

struct rmq *provision_connect(const struct rmq_config *config);	/* a session that jobs wait for, so it gives up soon */
void	provision_work_arguments(struct rmq_table *table, const char *queue, const char *type);	/* those of --setup */
bool	provision_names_fit(const char *queue);
/*
 * `broker' is a session that has been ready.  `missing' is a queue that a worker lacks, or NULL for --setup.  A worker
 * declares nothing unless it may publish copies, and accepts an existing dead-letter queue with any arguments.
 */
void	provision_start(struct provision *p, const struct rmq_config *config, const char *queue,
	    const struct rmq *broker, const char *missing);
bool	provision_run(struct provision *p);	/* true: finished */

#endif
