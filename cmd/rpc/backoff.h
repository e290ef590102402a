/* SPDX-License-Identifier: MIT */
/*
 * backoff - how long rpc-call -l retries the lines that a full queue refuses
 *
 * Through an exchange, each retry also reaches the other queues, so the session's limit for each line applies.  A queue
 * that is addressed by name is retried at the rate at which it drains, until --retry-time has passed without a
 * confirm or a reply.  Replies count because a full quorum queue takes nothing until a fifth of it has drained.
 */
#ifndef RPC_BACKOFF_H
#define RPC_BACKOFF_H

#include <rmq.h>

struct rpc_backoff {
	int64_t		 limit_ms;	/* --retry-time; negative if it is unlimited, or if the session applies it */
	uint64_t	 line;		/* the highest line number that the broker has ever refused, or 0 */
	uint64_t	 confirmed;	/* how many lines the broker had confirmed when it last refused one */
	int64_t		 since;		/* when limit_ms began: at the first refusal after a confirm, or at a reply */
};

/* Adapts the configuration for the session that sends the lines. */
void	rpc_backoff_init(struct rpc_backoff *b, struct rmq_config *config, bool by_name);
void	rpc_backoff_nacked(struct rpc_backoff *b, struct rmq *mq, uint64_t line);	/* may end the retries */
void	rpc_backoff_restart(struct rpc_backoff *b);	/* starts the time limit again */
bool	rpc_backoff_is_active(const struct rpc_backoff *b, const struct rmq *mq);	/* new lines would overtake */

#endif
