/* SPDX-License-Identifier: MIT */
/* See backoff.h. */
#include <sys/param.h>

#include "rpc/backoff.h"

enum { MAX_PAUSE_MS = 1000 };

void
rpc_backoff_init(struct rpc_backoff *b, struct rmq_config *config, bool by_name)
{
	*b = (struct rpc_backoff){ .limit_ms = -1 };
	if (!by_name || config->retry_limit == RMQ_NO_RETRY)
		return;
	b->limit_ms = config->retry_limit != 0 ? config->retry_limit : RMQ_DEFAULT_RETRY_MS;
	config->nack_limit = -1;
	config->max_nack_pause = MAX_PAUSE_MS;
}

/* Only a refusal ends the retries, because the queue may have found room since the last one. */
void
rpc_backoff_nacked(struct rpc_backoff *b, struct rmq *mq, uint64_t line)
{
	uint64_t confirmed = rmq_counts(mq).confirmed;

	if (b->line == 0 || confirmed != b->confirmed)
		b->since = rmq_now();
	else if (b->limit_ms >= 0 && rmq_now() - b->since >= b->limit_ms)
		rmq_stop_retrying(mq);
	b->confirmed = confirmed;
	b->line = MAX(b->line, line);
}

void
rpc_backoff_restart(struct rpc_backoff *b)
{
	b->since = rmq_now();
}

bool
rpc_backoff_is_active(const struct rpc_backoff *b, const struct rmq *mq)
{
	return b->line != 0 && rmq_counts(mq).settled_through < b->line;
}
