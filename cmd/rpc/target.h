/* SPDX-License-Identifier: MIT */
/* target - where requests go, and the check for that queue and its servers before the first one is sent */
#ifndef RPC_TARGET_H
#define RPC_TARGET_H

#include <rmq.h>

#include "rpc/call.h"

struct rpc_target {
	const struct call *what;
	bool		 keeps_trying;	/* a missing queue is awaited */
	bool		 asked;
	bool		 found;		/* the check has passed, so requests may be sent */
	unsigned	 recounts;
	uint32_t	 backlog;	/* the queue's ready messages at the check; 0 also if that is unknown */
};

/* Call it for RMQ_READY and RMQ_ANSWERED.  Returns false, and sets `why', if the target cannot be called. */
bool	rpc_target_check(struct rpc_target *t, struct rmq *mq, const struct rmq_event *e, struct rmq_error *why);

struct rpc_request {
	struct rmq_properties properties;
	struct rmq_bytes body;
	int64_t		 expires_at;	/* rmq_now() at which the caller stops waiting; -1: never */
	uint64_t	 cookie;
};

/* Publishes a request, as rmq_publish() does, and adds its expiration. */
bool	rpc_target_send(const struct rpc_target *t, struct rmq *mq, const struct rpc_request *r, struct rmq_error *why);

#endif
