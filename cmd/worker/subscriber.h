/* SPDX-License-Identifier: MIT */
/* subscriber - gathers the facts for worker/control/admission.h, and applies its decision to the session */
#ifndef SUBSCRIBER_H
#define SUBSCRIBER_H

#include <rmq.h>

#include "worker/control/admission.h"

struct worker;

struct subscriber {
	enum admission_peers peers;
	bool		 only_own;	/* in a quorum queue, these are the worker's own cancelled subscriptions */
	bool		 backlog;
	bool		 peer_idle;	/* as admission has last decided */
	uint64_t	 count_cookie;	/* of the count of peers that is in flight; 0: none */
	int64_t		 count_at;
	int64_t		 deadline;	/* of the next run; -1: none */
};

/* Starts or cancels the consumers, sets their prefetch, and only then sends requeues and acks. */
void	subscriber_run(struct worker *w, int64_t now);
void	subscriber_answered(struct subscriber *s, const struct rmq *mq, const struct rmq_event *e);
void	subscriber_toggle_pause(struct worker *w);
bool	subscriber_is_idle(const struct worker *w);	/* no message, and subscribed or past its last job */
const char *subscriber_advice(const struct rmq_error *error);	/* to append to its text, or "" */

#endif
